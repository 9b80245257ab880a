// What is wrong with a node, by its status.
import { sentence } from './format.js';

/** @typedef {{severity: 'CRITICAL' | 'WARNING', condition: string, detail?: string, since?: string}} Condition */

/** Below feature level 14 a node has only its cordon. */
export const closuresOf = ({ closures, cordon }) => closures ?? (cordon ? [{ ...cordon, kind: cordon.automatic ? 'HEALTH' : 'OPERATOR' }] : []);

/** One constant for a badge. */
export function nodeState({ state, cordon, poolMember }) {
  if (poolMember && poolMember.phase !== 'ON') return poolMember.phase;
  if (state !== 'READY' || !cordon) return state;
  return cordon.drain ? 'DRAINING' : 'CORDONED';
}

/** Returns whether the node has failed. One that its pool has switched off has not. */
export const isDown = (status) => ['LOST', 'SUSPECTED'].includes(nodeState(status));

/** A node that its pool switches off has no conditions. @returns {Condition[]} */
export function conditionsOf(status) {
  if (status.poolMember && status.poolMember.phase !== 'ON') return [];
  const { state } = status;
  const entry = (severity, condition, detail, since) => ({ severity, condition, detail, since });
  return [
    (state === 'LOST' || state === 'SUSPECTED') && entry('CRITICAL', sentence(`NODE_${state}`), status.reason, status.suspected),
    status.oversubscribed && entry('CRITICAL', 'Oversubscribed', status.oversubscribed.map(({ what }) => what).join(', ')),
    status.quarantined?.map(({ ordinal, reason, since }) => entry('WARNING', 'Device quarantined', `device ${ordinal}: ${reason}`, since)),
    status.health?.failures?.map(({ hook, name, reason }) => entry('WARNING', `${sentence(hook)} failed`, [name, reason].filter(Boolean).join(': '))),
    status.conditions?.map(({ name, reason, since }) => entry('WARNING', name, reason, since)),
    closuresOf(status).map(({ kind, owner, drain, reason, since }) =>
      entry('WARNING', drain ? 'Draining' : 'Cordoned', [kind !== 'MAINTENANCE' && owner, reason].filter(Boolean).join(': '), since)),
  ].flat().filter(Boolean);
}

/**
 * Merges the conditions of the same name, the critical ones first. Each has the age of the oldest, and its detail.
 * @returns {(Condition & {nodes: object[]})[]}
 */
export function byCondition(nodes) {
  const all = nodes.flatMap((node) => conditionsOf(node.status).map((condition) => ({ ...condition, node })));
  const start = ({ since }) => (since ? Date.parse(since) : Infinity);
  return [...Map.groupBy(all, ({ condition }) => condition).values()]
    .map((same) => ({ ...same.reduce((a, b) => (start(b) < start(a) ? b : a)), nodes: [...new Set(same.map(({ node }) => node))] }))
    .sort((a, b) => a.severity.localeCompare(b.severity));
}
