import { actionButton, mayOperate } from './actions.js';
import { get, path } from './api.js';
import {
  age, badge, errorBox, facts, h, hiddenSection, link, loading, meter, ownerLink, panel, section, spacer, subjectErrorBox, toolbar, update,
} from './dom.js';
import { describeDrain, nodeActions } from './drains.js';
import { quarantineOf, shareOf } from './fabric-model.js';
import { bytes, count, pathOf, percent, watts, withLocalTimes } from './format.js';
import { interruptedList, interruptedQuery } from './interruptions.js';
import { nodeCharts } from './node-charts.js';
import { conditionsOf, nodeState } from './node-health.js';
import { quantity } from './quantity.js';
import { capacity, claimed } from './resources.js';
import { keyed, numeric, Table } from './table.js';
import { poll } from './timers.js';

const POLL_MS = 2_000;

/** @param {import('./main.js').Context} context */
export function nodeView(context) {
  const { store, topology, params, signal } = context;
  const [errors, topologyErrors] = [subjectErrorBox(), errorBox()];
  const state = h('div', { className: 'toolbar' });
  const actions = h('div', { id: 'actions', className: 'toolbar' });
  const overview = panel(loading());
  const owner = (allocation) => ownerLink(allocation, store.ownerName(allocation));
  const conditions = new Table({
    Severity: (each) => badge(each.severity),
    Condition: (each) => each.condition,
    Detail: (each) => withLocalTimes(each.detail),
    Age: (each) => age(each.since),
  }, 'The node is healthy.');
  const devices = new Table({
    'Device': (device) => link(device.ordinal, 'history', { node: params.node, device: device.ordinal }),
    'Model': (device) => device.model ?? device.kind,
    'Health': (device) => badge(device.health),
    'Allocated to': ({ ordinal }) =>
      store.allocationsOn(params.node).filter((each) => shareOf(each, ordinal)).map((each) => h('div', {}, owner(each))),
    'Use': keyed(({ use }) => use, ({ use }) => use !== undefined && meter(use, 1, percent(use))),
    'Memory used': numeric(({ reading }) => reading && quantity(reading.memoryUsed), bytes),
    'Temperature': numeric(({ reading }) => reading?.temperatureCelsius, (degrees) => `${degrees} °C`),
    'Power': numeric(({ reading }) => reading?.powerWatts, watts),
  }, 'The node has no devices.');
  const allocations = new Table({
    'Owner': owner,
    'Tenant': (allocation) => allocation.tenant,
    'State': (allocation) => badge(allocation.state),
    'Devices': numeric((allocation) => claimed(allocation).devices),
    'CPU cores': numeric((allocation) => claimed(allocation).cores),
    'Age': keyed((allocation) => -Date.parse(allocation.created), (allocation) => age(allocation.created)),
  }, 'No allocation that you can see is on this node.');
  const network = new Table({
    'Interface': (nic) => nic.name,
    'Speed': (nic) => nic.speed,
    'RDMA': (nic) => (nic.rdma ? 'Yes' : 'No'),
    'NUMA node': numeric((nic) => (nic.numaNode < 0 ? undefined : nic.numaNode)),
    'Offloads': (nic) => nic.capabilities?.join(', '),
  }, 'The node reports no network interface.');
  const interrupted = interruptedList(context);
  const interruptedSection = hiddenSection('interrupted', 'Jobs that its failure has hit', interrupted.element);
  const telemetry = section('Telemetry since this page was opened');
  let charts;

  async function load() {
    const route = path`nodes/${params.node}`;
    const node = await get(route, {}, signal);
    update(state, badge(nodeState(node.status, node.usage.allocations)), link('Show on fabric', 'fabric', { node: node.name }));
    update(actions, mayOperate(context)
      && nodeActions(route, node.status).map((action) => actionButton({ ...action, subject: `node ${node.name}` }, signal, () => load().catch(() => {}))));
    update(overview, describe(node, topology));
    conditions.show(conditionsOf(node.status, node.usage.allocations));
    const query = interruptedQuery([node]);
    interruptedSection.hidden = !query;
    if (query) interrupted.follow(query);
    network.show(node.spec?.nics ?? []);
    allocations.show(store.allocationsOn(node.name));
    const { nodes: [latest] } = node.status.state === 'READY' ? await get('telemetry', { node: node.name }, signal) : { nodes: [] };
    if (!charts) telemetry.append((charts = nodeCharts(node.spec ?? {}, signal)).element);
    charts.add(latest?.last);
    devices.show((node.spec?.devices ?? []).map((device) => {
      const reading = latest?.last?.devices?.find(({ ordinal }) => ordinal === device.ordinal);
      return { ...device, health: healthOf(node, device), reading, use: reading && !reading.useUnknown ? (reading.useMilli ?? 0) / 1000 : undefined };
    }));
  }

  poll(POLL_MS, signal, errors, load);
  topology.follow('names', signal, topologyErrors, () => {});
  return [
    toolbar(params.node ?? 'Node', state, spacer(), actions), errors, topologyErrors, overview, section('Conditions', conditions.element),
    interruptedSection, telemetry, section('Devices', devices.element), section('Network', network.element), section('Allocations', allocations.element),
  ];
}

/** Nothing is known of the devices of a node that does not answer. */
function healthOf(node, device) {
  if (node.status.state !== 'READY') return nodeState(node.status);
  return device.health === 'UNHEALTHY' ? device.health : (quarantineOf(node, device) && 'QUARANTINED') ?? 'HEALTHY';
}

function describe(node, topology) {
  const { spec = {}, status } = node;
  const { devices, cores, memory } = capacity(node);
  const part = ({ allocated, total }, text, noun) => total > 0 && `${text(allocated)} of ${text(total)} ${noun}`;
  return facts({
    'Allocated': [part(devices, count, 'devices'), part(cores, count, 'cores'), part(memory, bytes, 'of memory')].filter(Boolean).join(', '),
    'Domain': spec.domains?.map(({ level }, i) => h('div', {}, `${level} `, topology.link(pathOf(spec.domains.slice(0, i + 1))))),
    'Address': spec.address ?? spec.hostname,
    'Device links': [...Map.groupBy(spec.links ?? [], ({ type, bandwidth }) => [type, bandwidth].filter(Boolean).join(' at '))]
      .map(([kind, links]) => `${count(links.length)} × ${kind}`).join(', '),
    'Pool': spec.pool,
    'Agent': status.agentVersion && [status.agentVersion, ', registered ', age(status.registered), ' ago'],
    'Labels': Object.entries(spec.labels ?? {}).map(([key, value]) => `${key}=${value}`).join(', '),
    'Drain': describeDrain(status.cordon?.drain ? [node] : [], Math.sign(node.usage.allocations), node.drainWaits ?? []),
  });
}
