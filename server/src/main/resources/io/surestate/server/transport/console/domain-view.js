// One rack or other topology domain, with its faults, jobs, coming windows and nodes.
import { actionButton, may } from './actions.js';
import { get } from './api.js';
import { domainActions } from './domain-actions.js';
import { describeGang, reservationTable } from './domains.js';
import { age, badge, errorBox, facts, h, link, note, panel, section, spacer, toolbar, update } from './dom.js';
import { count, hostRanges, naturalOrder, plural, sum, tally } from './format.js';
import { holdersOf, holderTable } from './holders.js';
import { byCondition, nodeState } from './node-health.js';
import { followUsage } from './node-usage.js';
import { nodeRow, nodeTable } from './nodes-view.js';
import { Table } from './table.js';
import { pace, poll } from './timers.js';
import { describeDue, isIn } from './topology.js';

const RACK_LEVELS = ['rack', 'nvlink'];
const RESERVED_NODES_PER_SECOND = 200;

/** @param {import('./main.js').Context} context */
export function domainView(context) {
  const { store, topology, params: { domain: wanted = '' }, signal } = context;
  const [topologyErrors, windowErrors, usageErrors] = [errorBox(), errorBox(), errorBox()];
  const title = h('span', {}, 'Domain');
  const state = h('div', { className: 'toolbar' });
  const actions = h('div', { id: 'actions', className: 'toolbar' });
  const overview = panel(note('Loading…'));
  overview.classList.add('paired');
  const faults = new Table({
    Severity: (fault) => badge(fault.severity),
    Condition: (fault) => fault.condition,
    Nodes: ({ nodes }) => hostRanges(nodes.map((node) => node.name)),
    Detail: (fault) => fault.detail,
    Age: (fault) => age(fault.since),
  }, 'All nodes are healthy.');
  const jobs = holderTable(store, 'No job that you may see holds any of its nodes.');
  const windows = reservationTable('No reservation has any of its nodes, now or later.');
  const nodes = nodeTable(context);
  const usageOf = followUsage(context, usageErrors, refresh);
  let reservations;

  function refresh() {
    if (!store.loaded || !topology.summary.total) return;
    const domain = topology.domain(wanted) ?? topology.summary.domains.find((each) => each.shortName === wanted);
    const members = domain ? [...store.nodes.values()].filter((node) => isIn(node, domain.path)) : [];
    const names = new Set(members.map((node) => node.name));
    const subject = domain ? `${RACK_LEVELS.includes(domain.level) ? 'rack' : 'domain'} ${topology.nameOf(domain.path)}` : 'domain';
    update(title, subject[0].toUpperCase() + subject.slice(1));
    update(overview, domain ? describe(domain, members) : note(`No domain is called “${wanted}”.`));
    update(state, domain?.due && h('span', { className: 'due' }, 'due for service'),
      members.length > 0 && link('Show on fabric', 'fabric', { domain: domain.path }));
    update(actions, domain && may(context, 'cordon')
      && domainActions(domain.path, subject, members).map((action) => actionButton(action, signal, reload)));
    faults.show(byCondition(members));
    jobs.show(holdersOf(store, members));
    if (reservations) windows.show(coming(reservations, names));
    nodes.show(members.sort((a, b) => naturalOrder(a.name, b.name)).map((node) => nodeRow(node, usageOf(node))));
  }

  async function loadWindows() {
    reservations = (await get('reservations', {}, signal)).reservations ?? [];
    refresh();
  }

  /** The next poll reports a failure. */
  function reload() {
    topology.load(signal).then(loadWindows).catch(() => {});
  }

  topology.follow('figures', signal, topologyErrors, refresh);
  poll(() => pace(sum(reservations, (each) => each.nodes.length), RESERVED_NODES_PER_SECOND), signal, windowErrors, loadWindows);
  store.subscribe(signal, refresh);
  const part = (id, heading, table) => Object.assign(section(heading, table.element), { id });
  return [
    toolbar(title, state, spacer(), actions), topologyErrors, windowErrors, usageErrors, overview,
    part('faults', 'Faults', faults), part('jobs', 'Jobs', jobs), part('windows', 'Present and coming windows', windows),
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

function describe({ path, devices, used, reserved, outOfService, free, largestGang, due }, members) {
  return facts({
    'Nodes': `${plural(members.length, 'node')}: ${tally(members, (node) => nodeState(node.status))}`,
    'Devices': `${count(devices)}: ${count(used)} used, ${count(reserved)} reserved, ${count(outOfService)} out of service, ${count(free)} free`,
    'Largest gang': describeGang(largestGang),
    'Due for service': due && describeDue(due),
    'Id': h('code', {}, path),
  });
}
