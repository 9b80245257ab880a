// Cordons and drains of a node or a domain: the actions, and what a drain waits for.
import { DEADLINE } from './actions.js';
import { age, h } from './dom.js';
import { plural, withLocalTimes } from './format.js';
import { closuresOf } from './node-health.js';

const DRAIN = 'Its jobs move to other nodes once they can without losing work, or run to their end. A deadline stops those that are left.';

/**
 * @param {{cordoned: boolean, drained: boolean, whole: boolean}} state says whether some nodes are closed or drained, and all of them
 * @param {(verb: string) => object} request gives the route and the body
 */
function closureActions({ cordoned, drained, whole }, request) {
  const action = (label, verb, effect, more) => ({ label, effect, ...request(verb), ...more });
  const opened = 'Jobs can be placed there again, unless something else keeps a node closed.';
  return [
    !whole && !drained && action('Cordon', 'cordon', 'Nothing new is placed there. What runs there goes on.', { reason: true }),
    cordoned && !drained && action('Uncordon', 'uncordon', opened),
    drained && action('Undrain', 'undrain', opened),
    drained && whole
      ? action('Set deadline', 'drain', DRAIN, { fields: [{ ...DEADLINE, required: true }], danger: true })
      : action('Drain', 'drain', `Nothing new is placed there. ${DRAIN}`, { reason: true, fields: [{ ...DEADLINE, label: `${DEADLINE.label} (optional)` }], danger: true }),
  ].filter(Boolean);
}

/** Setting a deadline repeats the drain, which would otherwise lose its reason. */
const withReason = (closure, verb) => (verb === 'drain' && closure?.drain ? { reason: closure.reason } : {});

/** @param {string} route is that of the node */
export function nodeActions(route, status) {
  const closures = closuresOf(status);
  const own = closures.findLast(({ kind, owner }) => kind === 'OPERATOR' && !owner);
  const cordoned = !!own || closures.some(({ kind, handedOver }) => handedOver || kind === 'HEALTH');
  return closureActions({ cordoned, drained: !!own?.drain, whole: !!own }, (verb) => ({ route: `${route}:${verb}`, body: withReason(own, verb) }));
}

/** Each action is one request, so no job moves from one node of the domain to another. */
export function domainActions(path, members) {
  // Below feature level 14 a node has only its cordon.
  const own = members.flatMap(({ status: { closures, cordon } }) => closures?.filter(({ owner }) => owner === path) ?? cordon ?? []);
  const state = { cordoned: own.length > 0, drained: own.some(({ drain }) => drain), whole: own.length >= members.length };
  return closureActions(state, (verb) => ({ route: `nodes:${verb}`, body: { nodes: [path], ...withReason(own[0], verb) } }));
}

/**
 * Says how far the drain of some nodes is.
 * @param {object[]} draining has the nodes
 * @param {number} occupied is the number of them that have allocations
 * @param {{what: string, reason?: string}[]} waits
 */
export function describeDrain(draining, occupied, waits) {
  if (!draining.length) return undefined;
  if (!occupied) return `Complete: nothing runs on ${plural(draining.length, 'drained node')}`;
  const deadline = draining.map(({ status }) => status.cordon.deadline).find(Boolean);
  const lines = new Set(waits.map(({ what, reason }) => `Waits for ${what}${reason ? `: ${withLocalTimes(reason)}` : ''}`));
  return [
    h('div', {}, `${occupied} of ${plural(draining.length, 'node')} still in use; `, deadline ? ['deadline ', age(deadline)] : 'no deadline'),
    [...lines].map((line) => h('div', {}, line)),
  ];
}
