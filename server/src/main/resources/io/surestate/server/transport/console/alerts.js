// What needs an operator's attention now.
import { count, plural, watts } from './format.js';
import { byCondition } from './node-health.js';
import { quantity } from './quantity.js';

/** @typedef {import('./node-health.js').Condition & {subject: string, view: string, params?: object, domain?: string, nodes?: object[]}} Alert */

const DOMAINS_MAX = 5;
const COOLING = { FAULT: ['CRITICAL', 'Cooling fault'], STALE: ['WARNING', 'Cooling unit does not answer'] };

/** The critical ones first. The nodes of a domain that have the same condition share one alert. @returns {Alert[]} */
export function alertsOf({ nodes, servers, resources, regions }) {
  const ofServers = servers.filter(({ role }) => role === 'UNREACHABLE').map(({ id }) =>
    ({ severity: 'CRITICAL', condition: 'Server unreachable', subject: id, view: 'servers' }));
  const ofRegions = regions.filter(({ error }) => error).map(({ name, error, lastContact }) =>
    ({ severity: 'WARNING', condition: 'Region unreachable', subject: name, detail: error, since: lastContact, view: 'overview' }));
  return [...ofServers, ...ofRegions, ...resources.flatMap(ofResource), ...ofNodes(nodes)]
    .sort((a, b) => a.severity.localeCompare(b.severity));
}

/** Of each condition, the domains with the most nodes have alerts of their own, and all others share one. */
function ofNodes(nodes) {
  const sizes = Map.groupBy(nodes, (node) => node.domain);
  return byCondition(nodes).flatMap(({ condition, nodes: affected }) => {
    const parts = [...Map.groupBy(affected, (node) => node.domain).values()].sort((a, b) => b.length - a.length);
    return [...parts.slice(0, DOMAINS_MAX), parts.slice(DOMAINS_MAX).flat()].filter((part) => part.length).map((part) => {
      const [{ name, domain }] = part;
      const alert = byCondition(part).find((each) => each.condition === condition);
      if (part.length === 1) return { ...alert, domain, subject: name, view: 'node', params: { node: name } };
      return domain && part.every((node) => node.domain === domain)
        ? { ...alert, domain, subject: `${count(part.length)} of ${plural(sizes.get(domain).length, 'node')}`, view: 'domain', params: { domain } }
        : { ...alert, subject: plural(part.length, 'node'), view: 'nodes', params: { filter: condition } };
    });
  });
}

function ofResource({ budget, pool }) {
  const { name, status = {} } = budget ?? pool ?? {};
  const target = budget ? { view: 'budget', params: { budget: name } } : { view: 'pools' };
  const alert = (severity, condition, detail) => ({ severity, condition, detail, subject: name, ...target });
  return [
    status.excess && alert('CRITICAL', 'Power budget exceeded', `by ${watts(quantity(status.excess))}`),
    status.cooling && alert(...COOLING[status.cooling], status.reason),
    Date.parse(status.backoffUntil) > Date.now() && alert('WARNING', 'Pool cannot grow', status.lastError),
  ].filter(Boolean);
}
