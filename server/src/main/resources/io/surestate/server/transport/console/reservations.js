// The table of advance reservations, and the action that makes one.
import { actionButton, deletion, futureTime, mayOperate } from './actions.js';
import { age, clipped, link, time } from './dom.js';
import { count, duration, hostRanges, sentence } from './format.js';
import { millis } from './quantity.js';
import { keyed, numeric, Table } from './table.js';

/** The window of a maintenance moves with the jobs that it waits for, so its times say nothing. */
function stateOf({ nextStart, maintenance }) {
  if (maintenance) return ['Emptying for ', link(maintenance, 'maintenance', { maintenance })];
  if (!nextStart) return 'Ended';
  return Date.parse(nextStart) <= Date.now() ? 'Active' : ['Begins ', age(nextStart)];
}

/** Its rows are those of `GET /v1/reservations`. @param {() => Promise<void>} reload */
export function reservationTable(context, empty, reload) {
  const cancel = (each) => actionButton({
    ...deletion('reservation', each), label: `${each.nextStart ? 'Cancel' : 'Delete'} reservation`, subject: each.name,
    effect: 'None of its nodes is kept for it any more, also in other racks and in later windows.',
  }, context.signal, () => reload().catch(() => {}));
  return new Table({
    Reservation: (each) => each.name,
    State: stateOf,
    Start: (each) => !each.maintenance && time(each.nextStart ?? each.start),
    Duration: numeric((each) => (each.maintenance ? undefined : millis(each.duration)), duration),
    Repeats: (each) => each.repeat && sentence(each.repeat),
    Tenants: (each) => clipped(each.tenants?.join(', ')),
    Nodes: keyed(({ nodes }) => nodes.length, ({ nodes }) => clipped(`${count(nodes.length)}: ${hostRanges(nodes)}`)),
    ...(mayOperate(context) && { Action: (each) => !each.maintenance && cancel(each) }),
  }, empty);
}

/** @param {string} path of a domain @param {string[]} tenants were created or have jobs */
export const reserveAction = (path, tenants) => ({
  label: 'Reserve',
  route: 'resources:apply',
  effect: 'Other jobs start on its nodes only if they end before the window. Those that still run when it begins are preempted.',
  fields: [
    { id: 'name', label: 'Name', required: true, placeholder: 'firmware' },
    futureTime('start', 'Start (without one, it begins at once)'),
    { id: 'duration', label: 'Duration', required: true, placeholder: 'Such as 4h' },
    { id: 'tenants', label: 'Tenants that may use it', choices: tenants, none: 'None: it is for maintenance' },
  ],
  // With the revision 0, the server refuses to replace a reservation of the same name.
  body: ({ start, ...window }) =>
    ({ resources: [{ reservation: { ...window, nodes: [path], start: start && new Date(start).toISOString() }, expectedRevision: 0 }] }),
});
