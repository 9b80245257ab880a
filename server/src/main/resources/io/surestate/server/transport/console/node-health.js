// What is wrong with a node, by its status.
import { sentence } from './format.js';

/** @typedef {{severity: 'CRITICAL' | 'WARNING', condition: string, detail?: string, since?: string}} Condition */

/** One constant for a badge. */
export function nodeState({ state, cordon, poolMember }) {
  if (poolMember && poolMember.phase !== 'ON') return poolMember.phase;
  if (state !== 'READY' || !cordon) return state;
  return cordon.drain ? 'DRAINING' : 'CORDONED';
}

/** A node that its pool switches off has no conditions. @returns {Condition[]} */
export function conditionsOf(status) {
  if (status.poolMember && status.poolMember.phase !== 'ON') return [];
  const { state, cordon } = status;
  const entry = (severity, condition, detail, since) => ({ severity, condition, detail, since });
  return [
    (state === 'LOST' || state === 'SUSPECTED') && entry('CRITICAL', sentence(`NODE_${state}`), status.reason, status.suspected),
    status.oversubscribed && entry('CRITICAL', 'Oversubscribed', status.oversubscribed.map(({ what }) => what).join(', ')),
    status.quarantined?.map(({ ordinal, reason, since }) => entry('WARNING', 'Device quarantined', `device ${ordinal}: ${reason}`, since)),
    status.health?.failures?.map(({ hook, name, reason }) => entry('WARNING', `${sentence(hook)} failed`, [name, reason].filter(Boolean).join(': '))),
    status.conditions?.map(({ name, reason, since }) => entry('WARNING', name, reason, since)),
    cordon && entry('WARNING', cordon.drain ? 'Draining' : 'Cordoned', cordon.reason, cordon.since),
  ].flat().filter(Boolean);
}
