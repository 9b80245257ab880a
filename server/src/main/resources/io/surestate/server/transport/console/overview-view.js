import { alertsOf } from './alerts.js';
import { get } from './api.js';
import { age, badge, clipped, columns, errorBox, h, link, meter, note, section, tile, toolbar, update } from './dom.js';
import { bytes, count, percent, plural, watts } from './format.js';
import { holderLink, holdersOf } from './holders.js';
import { quantity } from './quantity.js';
import { queueColumns } from './queue-view.js';
import { regionTable } from './regions.js';
import { capacity } from './resources.js';
import { Table } from './table.js';
import { largestFirst, TENANT_COLUMNS } from './tenants-view.js';
import { colourTenants } from './theme.js';
import { poll } from './timers.js';
import { entriesOf, queueInterval } from './waiting.js';

const POLL_MS = 3_000;
const ROWS = 6;
const JOBS_MAX = 3;

const pick = (all, ...names) => Object.fromEntries(names.map((name) => [name, all[name]]));

/** @param {import('./main.js').Context} context */
export function overviewView({ store, topology, signal }) {
  const [errors, queueErrors, topologyErrors] = [errorBox(), errorBox(), errorBox()];
  const summary = note('Loading…');
  const tiles = h('div', { className: 'tiles' });
  const alerts = new Table({
    Severity: (alert) => badge(alert.severity),
    Alert: (alert) => alert.condition,
    Domain: (alert) => topology.link(alert.domain),
    Affects: ({ subject, view, params }) => link(subject, view, params),
    Detail: (alert) => clipped(alert.detail),
    Jobs: ({ nodes = [] }) => someOf(holdersOf(store, nodes).map(holderLink)),
    Age: (alert) => age(alert.since),
  }, 'Nothing needs attention.');
  const queue = new Table(pick(queueColumns(store), 'Name', 'Tenant', 'Devices', 'Age', 'Expected start'), 'No job is queued.');
  const tenants = new Table(pick(TENANT_COLUMNS, 'Tenant', 'Share', 'Fair share', 'Queued'), 'No tenant has jobs.');
  const regions = regionTable();
  const regionSection = Object.assign(section('Regions', regions.element), { hidden: true });
  let polled;
  let reply;

  function refresh() {
    if (!polled || !store.loaded) return;
    const nodes = [...store.nodes.values()];
    update(tiles, figures(polled.status, polled.totals, nodes));
    alerts.show(alertsOf({ ...polled, nodes }));
  }

  store.subscribe(signal, refresh);
  topology.follow('names', signal, topologyErrors, refresh);
  poll(POLL_MS, signal, errors, async () => {
    const [status, { servers = [] }, { resources = [] }, totals] = await Promise.all([
      get('status', {}, signal),
      get('servers', {}, signal),
      get('resources', { kinds: 'budget,pool' }, signal),
      get('node-totals', {}, signal),
    ]);
    update(summary, `Cluster ${status.meta.clusterId}, ${status.serversReachable} of ${plural(status.serversTotal, 'server')} reachable`);
    const peers = status.regions ? (await get('regions', {}, signal)).regions : [];
    regionSection.hidden = !peers.length;
    regions.show(peers);
    polled = { status, totals, servers, resources, regions: peers };
    refresh();
  });
  poll(() => queueInterval(reply), signal, queueErrors, async () => {
    reply = await get('queue', { limit: ROWS, allowPartial: true }, signal);
    queue.show(entriesOf(reply).slice(0, ROWS));
    const largest = largestFirst(reply.tenants).slice(0, ROWS);
    colourTenants(largest.map((tenant) => tenant.name));
    tenants.show(largest);
  });
  return [
    toolbar('Overview', summary), errors, topologyErrors, tiles, section('Alerts', h('div', { id: 'alerts' }, alerts.element)),
    regionSection, queueErrors,
    columns(section(link('Next in the queue', 'queue'), queue.element), section(link('Largest tenants', 'tenants'), tenants.element)),
  ];
}

function someOf(links) {
  return [links.slice(0, JOBS_MAX).map((each, i) => [i > 0 && ', ', each]), links.length > JOBS_MAX && ` and ${count(links.length - JOBS_MAX)} more`];
}

/** Capacity is that of the nodes that are ready. */
function figures(status, totals, nodes) {
  const ready = nodes.filter((node) => node.status.state === 'READY');
  const use = totals.deviceUseMilli === undefined ? undefined : totals.deviceUseMilli / 1000;
  const draw = quantity(totals.devicePower);
  const cordoned = ready.filter((node) => node.status.cordon).length;
  const allocated = (title, resource, text) => {
    const { allocated: part, total: whole } = capacity(totals)[resource];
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
