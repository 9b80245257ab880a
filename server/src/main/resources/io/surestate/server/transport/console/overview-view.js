import { alertsOf } from './alerts.js';
import { get } from './api.js';
import {
  age, badge, columns, errorBox, h, hiddenSection, jobLink, link, loading, meter, section, someOf, tile, toolbar, update,
} from './dom.js';
import { bytes, count, percent, plural, watts, withLocalTimes } from './format.js';
import { holderLink, holdersOf } from './holders.js';
import { fateOf, interruptedQuery } from './interruptions.js';
import { firstJobs } from './job-list.js';
import { isUnfinished, maintenanceTable } from './maintenances.js';
import { saysDown } from './node-health.js';
import { quantity } from './quantity.js';
import { queueColumns } from './queue-view.js';
import { regionTable } from './regions.js';
import { capacity } from './resources.js';
import { pick, Table } from './table.js';
import { largestFirst, TENANT_COLUMNS } from './tenants-view.js';
import { colourTenants } from './theme.js';
import { poll } from './timers.js';
import { entriesOf, queueInterval } from './waiting.js';

const POLL_MS = 3_000;
const ROWS = 6;
const JOBS_MAX = 3;

/** @param {import('./main.js').Context} context */
export function overviewView({ store, topology, tenant, signal }) {
  const [errors, queueErrors, topologyErrors, jobErrors] = [errorBox(), errorBox(), errorBox(), errorBox()];
  const summary = h('div', { className: 'muted' }, loading());
  const tiles = h('div', { className: 'tiles' });
  const alerts = new Table({
    Severity: (alert) => badge(alert.severity),
    Alert: (alert) => alert.condition,
    Domain: (alert) => topology.link(alert.domain),
    Affects: ({ subject, view, params }) => link(subject, view, params),
    Detail: { cell: (alert) => withLocalTimes(alert.detail), className: 'message' },
    Jobs: jobsOf,
    Age: (alert) => age(alert.since),
  }, 'Nothing needs attention.');
  const queue = new Table(pick(queueColumns(store), 'Name', 'Tenant', 'Devices', 'Age', 'Expected start'), 'No job is queued.');
  const tenants = new Table(pick(TENANT_COLUMNS, 'Tenant', 'Share', 'Fair share', 'Queued'), 'No tenant has jobs.');
  const regions = regionTable();
  const regionSection = hiddenSection('regions', 'Regions', regions.element);
  const maintenances = maintenanceTable();
  const maintenanceSection = hiddenSection('maintenances', link('Maintenance', 'maintenances'), maintenances.element);
  /** A caller who is confined to a tenant does not see all allocations. */
  const allocationsOf = (node) => (tenant ? undefined : store.allocationsOn(node.name).length);
  const keyOf = ({ condition, domain }) => `${condition} ${domain}`;
  let interrupted = new Map();
  let present;
  let polled;
  let reply;

  /** Nodes that are down may hold nothing any more, so the server says which jobs they have hit. */
  function jobsOf(alert) {
    if (!saysDown(alert.condition)) return someOf(holdersOf(store, alert.nodes ?? []).map(holderLink), JOBS_MAX);
    const { jobs = [], more } = interrupted.get(keyOf(alert)) ?? {};
    return [jobs.map((job) => h('div', {}, jobLink(job), ` ${fateOf(job)}`)), more && link('and more', alert.view, alert.params)];
  }

  async function loadInterrupted() {
    interrupted = new Map(await Promise.all(present.filter(({ condition }) => saysDown(condition))
      .map(async (alert) => [keyOf(alert), await firstJobs(interruptedQuery(alert.nodes, alert.domain), JOBS_MAX, signal)])));
    refresh();
  }

  function refresh() {
    if (reply) queue.show(entriesOf(reply).slice(0, ROWS));
    if (!polled || !store.loaded) return;
    const nodes = [...store.nodes.values()];
    update(tiles, figures(polled.status, polled.totals, nodes));
    const first = !present;
    present = alertsOf({ ...polled, nodes, allocationsOf });
    alerts.show(present);
    if (first) poll(POLL_MS, signal, jobErrors, loadInterrupted);
  }

  store.subscribe(signal, refresh);
  topology.follow('names', signal, topologyErrors, refresh);
  poll(POLL_MS, signal, errors, async () => {
    const [status, { servers = [] }, { resources = [] }, totals] = await Promise.all([
      get('status', {}, signal),
      get('servers', {}, signal),
      get('resources', { kinds: 'budget,pool,service,maintenance' }, signal),
      get('node-totals', {}, signal),
    ]);
    update(summary, `Cluster ${status.meta.clusterId}, ${status.serversReachable} of ${plural(status.serversTotal, 'server')} reachable`);
    const peers = status.regions ? (await get('regions', {}, signal)).regions : [];
    regionSection.hidden = !peers.length;
    regions.show(peers);
    const unfinished = resources.map(({ maintenance }) => maintenance).filter((each) => each && isUnfinished(each));
    maintenanceSection.hidden = !unfinished.length;
    maintenances.show(unfinished);
    polled = { status, totals, servers, resources, regions: peers };
    refresh();
  });
  
  poll(() => queueInterval(reply), signal, queueErrors, async () => {
    reply = await get('queue', { limit: ROWS, allowPartial: true }, signal);
    refresh();
    const largest = largestFirst(reply.tenants).slice(0, ROWS);
    colourTenants(largest.map(({ name }) => name));
    tenants.show(largest);
  });
  return [
    toolbar('Overview', summary), errors, topologyErrors, jobErrors, tiles, section('Alerts', h('div', { id: 'alerts' }, alerts.element)),
    maintenanceSection, regionSection, queueErrors,
    columns(section(link('Next in the queue', 'queue'), queue.element), section(link('Largest tenants', 'tenants'), tenants.element)),
  ];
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
    tile('Nodes ready', count(status.nodesReady), link(`of ${count(nodes.length)}${cordoned ? `; ${count(cordoned)} cordoned` : ''}`, 'nodes')),
    tile('Jobs running', count(status.jobsActive), link(`${count(status.jobsPending)} waiting`, 'queue')),
  ];
}
