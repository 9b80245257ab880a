import { alertsOf } from './alerts.js';
import { get, list } from './api.js';
import { age, badge, clipped, columns, errorBox, h, link, meter, note, section, tile, toolbar, update } from './dom.js';
import { bytes, count, percent, plural, sum, watts } from './format.js';
import { queueColumns } from './queue-view.js';
import { regionTable } from './regions.js';
import { capacity, meanUse } from './resources.js';
import { Table } from './table.js';
import { TENANT_COLUMNS } from './tenants-view.js';
import { poll } from './timers.js';
import { entriesOf } from './waiting.js';

const POLL_MS = 3_000;
const ROWS = 6;

const pick = (all, ...names) => Object.fromEntries(names.map((name) => [name, all[name]]));

/** @param {import('./main.js').Context} context */
export function overviewView({ store, signal }) {
  const [errors, queueErrors] = [errorBox(), errorBox()];
  const summary = note('Loading…');
  const tiles = h('div', { className: 'tiles' });
  const alerts = new Table({
    Severity: (alert) => badge(alert.severity),
    Alert: (alert) => alert.condition,
    Affects: ({ subject, view, params }) => link(subject, view, params),
    Detail: (alert) => clipped(alert.detail),
    Age: (alert) => age(alert.since),
  }, 'Nothing needs attention.');
  const queue = new Table(pick(queueColumns(store), 'Name', 'Tenant', 'Devices', 'Age', 'Expected start'), 'No job is queued.');
  const tenants = new Table(pick(TENANT_COLUMNS, 'Tenant', 'Share', 'Fair share', 'Queued'), 'No tenant has jobs.');
  const regions = regionTable();
  const regionSection = Object.assign(section('Regions', regions.element), { hidden: true });

  poll(POLL_MS, signal, errors, async () => {
    const [status, { servers = [] }, { resources = [] }, nodes, telemetry] = await Promise.all([
      get('status', {}, signal),
      get('servers', {}, signal),
      get('resources', { kinds: 'budget,pool' }, signal),
      list('nodes', 'nodes', {}, signal),
      list('telemetry', 'nodes', {}, signal),
    ]);
    update(summary, `Cluster ${status.meta.clusterId}, ${status.serversReachable} of ${plural(status.serversTotal, 'server')} reachable`);
    update(tiles, figures(status, nodes.items, telemetry.items));
    const peers = status.regions ? (await get('regions', {}, signal)).regions : [];
    regionSection.hidden = !peers.length;
    regions.show(peers);
    alerts.show(alertsOf({ nodes: nodes.items, servers, resources, regions: peers }));
  });
  poll(POLL_MS, signal, queueErrors, async () => {
    const reply = await get('queue', { limit: ROWS, allowPartial: true }, signal);
    queue.show(entriesOf(reply).slice(0, ROWS));
    tenants.show(reply.tenants.sort((a, b) => b.sharePpm - a.sharePpm).slice(0, ROWS));
  });
  return [
    toolbar('Overview', summary), errors, tiles, section('Alerts', h('div', { id: 'alerts' }, alerts.element)),
    regionSection, queueErrors,
    columns(section(link('Next in the queue', 'queue'), queue.element), section(link('Largest tenants', 'tenants'), tenants.element)),
  ];
}

/** Capacity is that of the nodes that are ready. */
function figures(status, nodes, telemetry) {
  const ready = nodes.filter((node) => node.status.state === 'READY');
  const names = new Set(ready.map((node) => node.name));
  const capacities = ready.map(capacity);
  const readings = telemetry.filter(({ node }) => names.has(node)).flatMap(({ last }) => last?.devices ?? []);
  const use = meanUse(readings);
  const draw = sum(readings, (device) => device.powerWatts ?? 0);
  const cordoned = ready.filter((node) => node.status.cordon).length;
  const allocated = (title, resource, text) => {
    const [part, whole] = ['allocated', 'total'].map((field) => sum(capacities, (each) => each[resource][field]));
    return tile(title, whole ? percent(part / whole) : 'None', meter(part, whole, `${text(part)} of ${text(whole)}`));
  };
  return [
    allocated('Devices allocated', 'devices', count),
    tile('Device use', use === undefined ? 'No reading' : percent(use), meter(use ?? 0, 1, draw > 0 && `drawing ${watts(draw)}`)),
    allocated('CPU cores allocated', 'cores', (cores) => count(Math.round(cores * 10) / 10)),
    allocated('Memory allocated', 'memory', bytes),
    tile('Nodes ready', count(ready.length), link(`of ${count(nodes.length)}${cordoned ? `; ${count(cordoned)} cordoned` : ''}`, 'nodes')),
    tile('Jobs running', count(status.jobsActive), link(`${count(status.jobsPending)} waiting`, 'queue')),
  ];
}
