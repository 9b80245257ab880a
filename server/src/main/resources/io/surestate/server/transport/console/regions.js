// The table of this region and its peers.
import { age, badge, clipped } from './dom.js';
import { numeric, Table } from './table.js';

const load = (field) => numeric((region) => (region.error ? undefined : region.load?.[field]));
const ofPeer = (field) => numeric((region) => (region.local ? undefined : region[field]));

export const regionTable = () => new Table({
  'Region': (region) => region.name,
  'State': ({ local, error }) => badge(local ? 'LOCAL' : error ? 'UNREACHABLE' : 'REACHABLE'),
  'Nodes ready': load('nodesReady'),
  'Jobs running': load('jobsActive'),
  'Jobs waiting': load('jobsPending'),
  'Sent': ofPeer('jobsSent'),
  'Received': ofPeer('jobsReceived'),
  'Latency': (region) => region.latency,
  'Problem': ({ error, lastContact }) => error && [clipped(error), lastContact && ['for ', age(lastContact)]],
}, 'No regions.');
