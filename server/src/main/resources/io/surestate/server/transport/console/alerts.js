// What needs an operator's attention now.
import { count, plural, watts } from './format.js';
import { holdUpOf } from './maintenances.js';
import { byCondition } from './node-health.js';
import { quantity } from './quantity.js';

/** @typedef {import('./node-health.js').Condition & {subject: string, view: string, params?: object, domain?: string, nodes?: object[]}} Alert */

const ALERTS_PER_CONDITION_MAX = 5;
const COOLING = { FAULT: ['CRITICAL', 'Cooling fault'], STALE: ['WARNING', 'Cooling unit does not answer'] };

/** The critical ones first. The nodes of a domain that have the same fault share one alert. @returns {Alert[]} */
export function alertsOf({ nodes, allocationsOf, servers, resources, regions }) {
  const ofServers = servers.filter(({ role }) => role === 'UNREACHABLE').map(({ id }) =>
    ({ severity: 'CRITICAL', condition: 'Server unreachable', subject: id, view: 'servers' }));
  const ofRegions = regions.filter(({ error }) => error).map(({ name, error, lastContact }) =>
    ({ severity: 'WARNING', condition: 'Region unreachable', subject: name, detail: error, since: lastContact, view: 'overview' }));
  return [...ofServers, ...ofRegions, ...resources.flatMap(ofResource), ...ofNodes(nodes, allocationsOf)]
    .sort((a, b) => a.severity.localeCompare(b.severity));
}

/** Of each condition, the faults with the most nodes have alerts of their own, and all others share one. */
function ofNodes(nodes, allocationsOf) {
  const alerts = [...Map.groupBy(nodes, (node) => node.domain)].flatMap(([domain, members]) =>
    byCondition(members, allocationsOf).map((fault) => ({ ...fault, domain, ...targetOf(fault, domain, members) })));
  return [...Map.groupBy(alerts, ({ condition }) => condition)].flatMap(([condition, same]) => {
    const rest = same.sort((a, b) => b.nodes.length - a.nodes.length).slice(ALERTS_PER_CONDITION_MAX);
    const others = [...new Set(rest.flatMap((alert) => alert.nodes))];
    return rest.length < 2 ? same : [
      ...same.slice(0, ALERTS_PER_CONDITION_MAX),
      { severity: rest[0].severity, condition, nodes: others, subject: plural(others.length, 'more node'), view: 'nodes', params: { filter: condition } },
    ];
  });
}

function targetOf({ condition, nodes }, domain, members) {
  if (nodes.length === 1) return { subject: nodes[0].name, view: 'node', params: { node: nodes[0].name } };
  return domain
    ? { subject: `${count(nodes.length)} of ${plural(members.length, 'node')}`, view: 'domain', params: { domain } }
    : { subject: plural(nodes.length, 'node'), view: 'nodes', params: { filter: condition } };
}

function ofResource({ budget, pool, service, maintenance }) {
  const { name: subject, tenant, status = {} } = budget ?? pool ?? service ?? maintenance;
  const alert = (view, params) => (severity, condition, detail) => ({ severity, condition, detail, subject, view, params });
  const ofBudget = alert('budget', { budget: subject });
  const ofService = alert('service', { service: subject, tenant });
  const holdUp = maintenance && holdUpOf(maintenance);
  return [
    status.excess && ofBudget('CRITICAL', 'Power budget exceeded', `by ${watts(quantity(status.excess))}`),
    status.cooling && ofBudget(...COOLING[status.cooling], status.reason),
    pool && Date.parse(status.backoffUntil) > Date.now() && alert('pools')('WARNING', 'Pool cannot grow', status.lastError),
    status.rollout === 'FAILED' && ofService('CRITICAL', 'Rollout failed', status.lastFailure),
    status.rollout !== 'FAILED' && status.lastFailure && status.ready < status.desired && ofService('WARNING', 'Replicas fail', status.lastFailure),
    holdUp && alert('maintenance', { maintenance: subject })(...holdUp),
  ].filter(Boolean);
}
