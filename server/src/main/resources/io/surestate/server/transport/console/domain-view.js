// One rack or other topology domain, with its faults, jobs, coming windows and nodes.
import { actionButton, mayOperate } from './actions.js';
import { get, path } from './api.js';
import { describeGang } from './domains.js';
import {
  age, badge, errorBox, facts, h, hiddenSection, link, loading, namedSection, panel, spacer, subjectErrorBox, toolbar, update,
} from './dom.js';
import { describeDrain, domainActions } from './drains.js';
import { capitalized, count, hostRanges, naturalOrder, plural, sum, tally, withLocalTimes } from './format.js';
import { holdersOf, holderTable } from './holders.js';
import { interruptedList, interruptedQuery } from './interruptions.js';
import { byCondition, nodeState } from './node-health.js';
import { followUsage } from './node-usage.js';
import { nodeRow, nodeTable } from './nodes-view.js';
import { reservationTable, reserveAction } from './reservations.js';
import { Table } from './table.js';
import { pace, poll } from './timers.js';
import { describeDue, isIn } from './topology.js';

const RACK_LEVELS = ['rack', 'nvlink'];
const RESERVED_NODES_PER_SECOND = 200;
/** The reasons of a drain take a request for each node. */
const DRAINING_NODES_READ_MAX = 36;
const DRAINING_NODES_PER_SECOND = 6;
const TENANTS_POLL_MS = 30_000;

/** @param {import('./main.js').Context} context */
export function domainView(context) {
  const { store, topology, params: { domain: wanted = '' }, signal } = context;
  const missing = subjectErrorBox();
  missing.classList.add('refused');
  const errors = { topology: errorBox(), windows: errorBox(), usage: errorBox(), drain: errorBox(), tenants: errorBox() };
  const title = h('span', {}, 'Domain');
  const state = h('div', { className: 'toolbar' });
  const actions = h('div', { id: 'actions', className: 'toolbar' });
  const overview = panel(loading());
  overview.classList.add('paired');
  const faults = new Table({
    Severity: (fault) => badge(fault.severity),
    Condition: (fault) => fault.condition,
    Nodes: ({ nodes }) => hostRanges(nodes.map((node) => node.name)),
    Detail: (fault) => withLocalTimes(fault.detail),
    Age: (fault) => age(fault.since),
  }, 'All nodes are healthy.');
  const interrupted = interruptedList(context);
  const interruptedSection = hiddenSection('interrupted', 'Jobs that its failed nodes have hit', interrupted.element);
  const jobs = holderTable(store, 'No job that you may see holds any of its nodes now.');
  const windows = reservationTable(context, 'No reservation has any of its nodes, now or later.', loadWindows);
  const nodes = nodeTable(context);
  const usageOf = followUsage(context, errors.usage, refresh);
  const allocationsOf = (node) => usageOf(node)?.allocations;
  let reservations;
  let tenants = [];
  let occupied;
  let drainWaits = [];

  function refresh() {
    if (!store.loaded || !topology.summary.total) return;
    const domain = topology.find(wanted);
    update(missing, !domain && `There is no domain “${wanted}”.`);
    if (!domain) return;
    const members = [...store.nodes.values()].filter((node) => isIn(node, domain.path));
    const subject = `${RACK_LEVELS.includes(domain.level) ? 'rack' : 'domain'} ${domain.shortName}`;
    const draining = members.filter(({ status }) => status.cordon?.drain);
    const first = !occupied;
    occupied = draining.filter((node) => allocationsOf(node) !== 0);
    if (first) followDrain();
    update(title, capitalized(subject));
    update(overview, describe(domain, tally(members, (node) => nodeState(node.status, allocationsOf(node))), describeDrain(draining, occupied.length, drainWaits)));
    update(state, domain.due && h('span', { className: 'due' }, 'due for service'), link('Show on fabric', 'fabric', { domain: domain.shortName }));
    update(actions, mayOperate(context) && [reserveAction(domain.path, tenants), ...domainActions(domain.path, members)]
      .map((action) => actionButton({ ...action, subject }, signal, reload)));
    faults.show(byCondition(members, allocationsOf));
    const query = interruptedQuery(members, domain.path);
    interruptedSection.hidden = !query;
    if (query) interrupted.follow(query);
    jobs.show(holdersOf(store, members));
    if (reservations) windows.show(coming(reservations, new Set(members.map((node) => node.name))));
    nodes.show(members.sort((a, b) => naturalOrder(a.name, b.name)).map((node) => nodeRow(node, usageOf(node))));
  }

  function followDrain() {
    const sample = () => occupied.slice(0, DRAINING_NODES_READ_MAX);
    poll(() => pace(sample().length, DRAINING_NODES_PER_SECOND), signal, errors.drain, async () => {
      const read = await Promise.all(sample().map(({ name }) => get(path`nodes/${name}`, {}, signal)));
      drainWaits = read.flatMap((node) => node.drainWaits ?? []);
      refresh();
    });
  }

  async function loadWindows() {
    reservations = (await get('reservations', {}, signal)).reservations;
    refresh();
  }

  /** The next poll reports a failure. */
  function reload() {
    topology.load(signal).then(loadWindows).catch(() => {});
  }

  topology.follow('figures', signal, errors.topology, refresh);
  poll(() => pace(sum(reservations, (each) => each.nodes.length), RESERVED_NODES_PER_SECOND), signal, errors.windows, loadWindows);
  if (mayOperate(context)) {
    poll(TENANTS_POLL_MS, signal, errors.tenants, async () => {
      tenants = (await get('queue', { allowPartial: true }, signal)).tenants.map(({ name }) => name);
      refresh();
    });
  }
  store.subscribe(signal, refresh);
  const part = (id, heading, table) => namedSection(id, heading, table.element);
  return [
    toolbar(title, state, spacer(), actions), missing, Object.values(errors), overview,
    part('faults', 'Faults', faults), interruptedSection, part('jobs', 'Jobs', jobs), part('windows', 'Present and coming windows', windows),
    part('nodes', 'Nodes', nodes),
  ];
}

/** Returns the reservations that will have any of these nodes, the next first and each with only those nodes. */
function coming(reservations, names) {
  return reservations
    .map((each) => ({ ...each, nodes: each.nodes.filter((node) => names.has(node)) }))
    .filter((each) => each.nextStart && each.nodes.length)
    .sort((a, b) => Date.parse(a.nextStart) - Date.parse(b.nextStart));
}

function describe({ path: id, nodes, devices, used, reserved, outOfService, free, largestGang, due }, states, drain) {
  return facts({
    'Nodes': `${plural(nodes, 'node')}: ${states}`,
    'Devices': `${count(devices)}: ${count(used)} used, ${count(reserved)} reserved, ${count(outOfService)} out of service, ${count(free)} free`,
    'Largest gang': describeGang(largestGang),
    'Due for service': due && describeDue(due),
    'Id': h('code', {}, id),
    'Drain': drain,
  });
}
