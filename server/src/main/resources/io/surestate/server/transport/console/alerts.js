// What needs an operator's attention now.
import { plural, watts } from './format.js';
import { conditionsOf } from './node-health.js';
import { quantity } from './quantity.js';

/** @typedef {import('./node-health.js').Condition & {subject: string, view: string, params?: object}} Alert */

const COOLING = { FAULT: ['CRITICAL', 'Cooling fault'], STALE: ['WARNING', 'Cooling unit does not answer'] };

/** The critical ones first. Nodes with the same condition share one alert. @returns {Alert[]} */
export function alertsOf({ nodes, servers, resources, regions }) {
  const ofServers = servers.filter(({ role }) => role === 'UNREACHABLE').map(({ id }) =>
    ({ severity: 'CRITICAL', condition: 'Server unreachable', subject: id, view: 'servers' }));
  const ofRegions = regions.filter(({ error }) => error).map(({ name, error, lastContact }) =>
    ({ severity: 'WARNING', condition: 'Region unreachable', subject: name, detail: error, since: lastContact, view: 'overview' }));
  return [...ofServers, ...ofRegions, ...resources.flatMap(ofResource), ...ofNodes(nodes)]
    .sort((a, b) => a.severity.localeCompare(b.severity));
}

function ofNodes(nodes) {
  const all = nodes.flatMap(({ name, status }) => conditionsOf(status).map((condition) => ({ ...condition, name })));
  return [...Map.groupBy(all, ({ condition }) => condition).values()].map((same) => {
    const [{ name, severity, condition }] = same;
    const affected = new Set(same.map((each) => each.name)).size;
    return affected === 1
      ? { ...same[0], subject: name, view: 'node', params: { node: name } }
      : { severity, condition, subject: plural(affected, 'node'), view: 'nodes', params: { filter: condition } };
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
