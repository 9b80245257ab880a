import { get } from './api.js';
import { badge, errorBox, facts, h, note, panel, toolbar, update } from './dom.js';
import { count, naturalOrder } from './format.js';
import { Table } from './table.js';
import { poll } from './timers.js';

const POLL_MS = 2_000;

/** @param {import('./main.js').Context} context */
export function serversView({ signal }) {
  const errors = errorBox();
  const overview = panel(note('Loading…'));
  const table = new Table({
    'Server': (server) => server.id,
    'Role': (server) => badge(server.role),
    'Client address': (server) => server.clientAddress,
    'Peer address': (server) => server.peerAddress,
    'Term': (server) => server.term,
    'Applied revision': (server) => server.appliedRevision,
    'Version': (server) => server.version,
  }, 'No servers.');

  poll(POLL_MS, signal, errors, async () => {
    const { servers = [], clusterId, featureLevel } = await get('servers', {}, signal);
    table.show(servers.sort((a, b) => naturalOrder(a.id, b.id)));
    // A stale read also works without a quorum, when this view matters most.
    const status = await get('status', { stale: true }, signal);
    const tally = (counts) => Object.entries(counts).map(([state, n]) => `${count(n)} ${state}`).join(', ');
    update(overview, facts({
      'Cluster': clusterId,
      'Leader': servers.find((server) => server.role === 'LEADER')?.id ?? 'None',
      'Feature level': featureLevel,
      'Nodes': tally({ ready: status.nodesReady, suspected: status.nodesSuspected, lost: status.nodesLost }),
      'Jobs': tally({ pending: status.jobsPending, active: status.jobsActive, finished: status.jobsFinished }),
    }), status.insecure && errorBox('This server listens beyond loopback without authentication.'));
  });
  return [toolbar('Servers', note(`as seen by ${location.host}`)), errors, table.element, h('h2', {}, 'Status'), overview];
}
