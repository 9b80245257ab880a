// Tables of the topology domains and of the advance reservations.
import { age, clipped, link, time } from './dom.js';
import { count, duration, hostRanges, plural, sentence } from './format.js';
import { millis } from './quantity.js';
import { keyed, numeric, Table } from './table.js';

export function describeGang({ nodes, devicesPerNode, deviceKind, until }) {
  if (!nodes) return 'None';
  return [plural(nodes, 'node'), deviceKind && ` × ${count(devicesPerNode)} ${deviceKind.toUpperCase()}`, until && [', ending ', age(until)]];
}

/** Its rows are the domains of `GET /v1/topology`. @param {import('./topology.js').Topology} topology */
export const domainTable = (topology) => new Table({
  'Domain': (domain) => topology.link(domain.path) ?? 'All nodes',
  'Devices': numeric((domain) => domain.devices),
  'Used': numeric((domain) => domain.used),
  'Reserved': numeric((domain) => domain.reserved),
  'Out of service': numeric((domain) => domain.outOfService),
  'Free': numeric((domain) => domain.free),
  'Largest gang': keyed((domain) => domain.largestGang.nodes, (domain) => describeGang(domain.largestGang)),
  'Reservations': ({ reservations }) => reservations && link(clipped(reservations.join(', ')), 'queue'),
}, 'No node is in a topology domain.');

function stateOf({ nextStart }) {
  if (!nextStart) return 'Ended';
  return Date.parse(nextStart) <= Date.now() ? 'Active' : ['Begins ', age(nextStart)];
}

/** Its rows are those of `GET /v1/reservations`. */
export const reservationTable = (empty) => new Table({
  Reservation: (each) => each.name,
  State: stateOf,
  Start: (each) => time(each.nextStart ?? each.start),
  Duration: numeric((each) => millis(each.duration), duration),
  Repeats: (each) => each.repeat && sentence(each.repeat),
  Tenants: (each) => clipped(each.tenants?.join(', ')),
  Nodes: keyed(({ nodes }) => nodes.length, ({ nodes }) => clipped(`${count(nodes.length)}: ${hostRanges(nodes)}`)),
}, empty);
