// The table of the topology domains.
import { age, clipped, link } from './dom.js';
import { count, plural } from './format.js';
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
