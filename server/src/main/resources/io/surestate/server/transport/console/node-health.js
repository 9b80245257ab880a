// What is wrong with a node, by its status.
import { sentence } from './format.js';

/** @typedef {{severity: 'CRITICAL' | 'WARNING', condition: string, detail?: string, since?: string}} Condition */

/** Below feature level 14 a node has only its cordon. */
export const closuresOf = ({ closures, cordon }) => closures ?? (cordon ? [{ ...cordon, kind: cordon.automatic ? 'HEALTH' : 'OPERATOR' }] : []);

/** One constant for a badge. @param {number} [allocations] on the node, which tell whether a drain is complete */
export function nodeState({ state, cordon, poolMember }, allocations) {
  if (poolMember && poolMember.phase !== 'ON') return poolMember.phase;
  if (state !== 'READY' || !cordon) return state;
  if (!cordon.drain) return 'CORDONED';
  return allocations === 0 ? 'DRAINED' : 'DRAINING';
}

/** Returns whether the node has failed. One that its pool has switched off has not. */
export const isDown = (status) => ['LOST', 'SUSPECTED'].includes(nodeState(status));

/** A node that its pool switches off has no conditions. @param {number} [allocations] as for `nodeState` @returns {Condition[]} */
export function conditionsOf(status, allocations) {
  if (status.poolMember && status.poolMember.phase !== 'ON') return [];
  const { state } = status;
  const drained = allocations === 0 ? 'Drained' : 'Draining';
  const entry = (severity, condition, detail, since) => ({ severity, condition, detail, since });
  return [
    (state === 'LOST' || state === 'SUSPECTED') && entry('CRITICAL', sentence(`NODE_${state}`), status.reason, status.suspected),
    status.oversubscribed && entry('CRITICAL', 'Oversubscribed', status.oversubscribed.map(({ what }) => what).join(', ')),
    status.quarantined?.map(({ ordinal, reason, since }) => entry('WARNING', 'Device quarantined', `device ${ordinal}: ${reason}`, since)),
    status.health?.failures?.map(({ hook, name, reason }) => entry('WARNING', `${sentence(hook)} failed`, [name, reason].filter(Boolean).join(': '))),
    status.conditions?.map(({ name, reason, since }) => entry('WARNING', name, reason, since)),
    closuresOf(status).map(({ kind, owner, drain, reason, since }) =>
      entry('WARNING', drain ? drained : 'Cordoned', [kind === 'OPERATOR' && owner, reason].filter(Boolean).join(': '), since)),
  ].flat().filter(Boolean);
}

/**
 * Merges the conditions that have the same name and detail, the critical ones first. Each has the age of the oldest.
 * Nodes that are down merge whatever their detail, which only tells when each was last heard of.
 * @param {(node: object) => number | undefined} allocationsOf
 * @returns {(Condition & {nodes: object[]})[]}
 */
export function byCondition(nodes, allocationsOf) {
  const all = nodes.flatMap((node) => conditionsOf(node.status, allocationsOf(node)).map((condition) => ({ ...condition, node })));
  const start = ({ since }) => (since ? Date.parse(since) : Infinity);
  return [...Map.groupBy(all, ({ condition, detail }) => (saysDown(condition) ? condition : `${condition}: ${detail}`)).values()]
    .map((same) => ({ ...same.reduce((a, b) => (start(b) < start(a) ? b : a)), nodes: [...new Set(same.map(({ node }) => node))] }))
    .sort((a, b) => a.severity.localeCompare(b.severity));
}

export const saysDown = (condition) => condition === 'Node lost' || condition === 'Node suspected';
