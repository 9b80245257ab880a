import {
  choice, errorBox, facts, h, href, jobLink, labelled, link, nodeLink, note, ownerLink, panel, remember, spacer, toolbar,
  update,
} from './dom.js';
import { domainTable } from './domains.js';
import { FabricCanvas, ZOOM_STEP } from './fabric-canvas.js';
import { colourCells } from './fabric-colours.js';
import { labelBlocks } from './fabric-labels.js';
import { bounds, layOut } from './fabric-layout.js';
import { legendItems, markItems } from './fabric-legend.js';
import { deviceOf, FabricModel, quarantineOf } from './fabric-model.js';
import { count, percent, plural, sum } from './format.js';
import { NODES_PER_SECOND } from './node-usage.js';
import { pace, poll } from './timers.js';
import { isIn } from './topology.js';

const MODES = { tenant: 'Tenant', job: 'Job', use: 'Device use', health: 'Health', temperature: 'Temperature' };
/** With more domains, the picture takes the whole window, and the table is below it. */
const DOMAINS_BESIDE_TABLE_MAX = 100;

/** @param {import('./main.js').Context} context */
export function fabricView(context) {
  const { store, topology, tenant, params, signal } = context;
  const model = new FabricModel(context);
  const summary = note();
  const gang = params.job && h('p', { id: 'gang' });
  const legend = h('ul', { className: 'legend', ariaLabel: 'Legend' });
  const marks = h('ul', { id: 'marks' });
  const details = h('div', { id: 'selection', className: 'panel stack', ariaLive: 'polite' });
  const [usageErrors, telemetryErrors, topologyErrors] = [errorBox(), errorBox(), errorBox()];
  const domains = domainTable(topology);
  const sums = h('div', { id: 'domains', hidden: true }, domains.element);
  const showSelection = () => update(details, canvas.selected && describe(model, topology, canvas.selected));
  const canvas = new FabricCanvas(signal, {
    onSelect: showSelection,
    onOpen: () => {
      remember({ node: canvas.selected.node.name, device: deviceOf(canvas.selected)?.ordinal ?? '' });
      location.assign(historyHref(canvas.selected));
    },
    onOpenDomain: (domain) => location.assign(href('domain', { domain: topology.nameOf(domain) })),
    onResize: refresh,
  });
  const picture = h('div', { className: 'fabric' }, canvas.element, h('aside', { className: 'stack' },
    details, panel(legend, marks, tenant && note('Use by other tenants is known per node, not per device.'))));
  const mode = choice('colour', MODES, restart);
  const search = h('input', { id: 'find', type: 'search', placeholder: 'Find node or rack', ariaLabel: 'Find node or rack' });
  let polls = new AbortController();
  const nodesInterval = () => pace(store.nodes.size, NODES_PER_SECOND);
  let layoutKey;
  let gangBox;
  let categories;

  function refresh() {
    picture.classList.toggle('tall', topology.summary.domains.length > DOMAINS_BESIDE_TABLE_MAX);
    sums.hidden = !topology.summary.domains.length;
    const { viewport } = canvas;
    const key = [store.topologyVersion, viewport.width, viewport.height, topology.summary.domains.map((domain) => domain.shortName)].join();
    const layout = key === layoutKey ? canvas.layout : layOut(store.nodes.values(), viewport, (path) => topology.nameOf(path));
    layoutKey = key;
    const labels = labelBlocks(layout.blocks, topology);
    const coloured = colourCells(model, layout.cells, mode.value, params.job);
    gangBox = coloured.members.length ? bounds(coloured.members) : undefined;
    categories = coloured.categories;
    canvas.show(layout, { colours: categories.map((category) => category.colour), labels });
    update(summary, store.loaded ? summarize([...store.nodes.values()]) : 'Loading…');
    update(legend, legendItems(coloured.legend, findNext));
    update(marks, markItems(labels));
    if (!sums.hidden) domains.show(faultsFirst(topology.summary));
    if (gang && store.loaded) update(gang, describeGang(store, params.job));
    showSelection();
  }

  function restart() {
    polls.abort();
    polls = new AbortController();
    const active = AbortSignal.any([signal, polls.signal]);
    update(telemetryErrors);
    if (mode.value === 'temperature' || mode.value === 'use') {
      poll(nodesInterval, active, telemetryErrors, () => model.loadTelemetry(active).then(refresh));
    }
    refresh();
  }

  function find(name, device) {
    const { tiles, cells } = canvas.layout;
    const tile = tiles.find((each) => each.name === name) ?? tiles.find((each) => each.name.includes(name));
    const domain = topology.find(name);
    search.setCustomValidity(tile || domain ? '' : 'No node or domain has this name.');
    if (!search.reportValidity()) return;
    if (domain && tile?.name !== name) return revealDomain(domain.path);
    const named = device && cells.find((cell) => cell.node.name === name && String(deviceOf(cell)?.ordinal) === device);
    reveal(named || cells[tile.first]);
    canvas.element.focus();
  }

  /** One unhealthy device among 80,000 is too small to spot. */
  function findNext(key) {
    const { layout: { cells }, selected } = canvas;
    const after = cells.findLastIndex((cell) => cell.node === selected?.node);
    const firstAfter = (index) => cells.find((_, i) => i > index && categories[i].key === key);
    reveal(firstAfter(after) ?? firstAfter(-1));
  }

  function reveal(cell) {
    canvas.select(cell);
    canvas.fit(() => canvas.layout.tiles.find((tile) => tile.name === cell.node.name));
  }

  function revealDomain(path) {
    canvas.fit(() => {
      const blocks = canvas.layout.blocks.filter((block) => isIn(block.nodes[0], path));
      return blocks.length ? bounds(blocks) : undefined;
    });
  }

  function start() {
    restart();
    topology.follow('figures', signal, topologyErrors, refresh);
    if (tenant) poll(nodesInterval, signal, usageErrors, () => model.loadOtherTenants(signal).then(refresh));
    if (params.node) find(params.node, params.device);
    if (params.domain) revealDomain(topology.find(params.domain)?.path ?? params.domain);
  }

  search.onkeydown = (event) => {
    search.setCustomValidity('');
    if (event.key === 'Enter') find(search.value.trim());
  };
  canvas.fit(() => gangBox);
  store.subscribe(signal, refresh);
  addEventListener('themechange', refresh, { signal });
  if (store.loaded) queueMicrotask(start);
  else store.addEventListener('replace', start, { signal, once: true });

  return [
    toolbar('Fabric', summary, spacer(), labelled('Colour by', mode), search,
      h('button', { ariaLabel: 'Zoom out', onclick: () => canvas.zoom(1 / ZOOM_STEP) }, '−'),
      h('button', { ariaLabel: 'Zoom in', onclick: () => canvas.zoom(ZOOM_STEP) }, '+'),
      h('button', { onclick: () => canvas.fit() }, 'Fit')),
    gang,
    usageErrors,
    telemetryErrors,
    topologyErrors,
    picture,
    note('Each cell is a device or a CPU-only node · Click or arrows: select · Enter: history · Click a label: its page · Drag: pan · Wheel, + or −: zoom · 0: fit'),
    sums,
  ];
}

function summarize(nodes) {
  const cpuOnly = nodes.filter((node) => !node.devices.length).length;
  const devices = plural(sum(nodes, (node) => node.devices.length), 'device');
  return `${plural(nodes.length, 'node')}${cpuOnly ? ` (${count(cpuOnly)} CPU-only)` : ''}, ${devices}`;
}

/** Keeps the total first, and puts the domains that need attention before the others. */
function faultsFirst({ total, domains }) {
  return [total, ...domains.toSorted((a, b) => b.outOfService - a.outOfService || !a.due - !b.due)];
}

function describeGang(store, uid) {
  const job = store.jobs.get(uid);
  const allocations = [...store.allocations.values()].filter((allocation) => allocation.task?.jobUid === uid);
  const nodes = plural(new Set(allocations.map((allocation) => allocation.node)).size, 'node');
  const devices = plural(sum(allocations, ({ claim }) => sum(claim?.devices, (share) => share.milli)) / 1000, 'device');
  return [
    job ? ['Gang of ', jobLink(job), `: ${devices} on ${nodes}. `] : 'No active job has this uid. ',
    link('Show all jobs', 'fabric', { colour: 'job' }),
  ];
}

function historyHref(cell) {
  const device = deviceOf(cell);
  return href('history', { node: cell.node.name, ...(device && { device: device.ordinal }) });
}

function describe(model, topology, cell) {
  const { node } = cell;
  const { status } = node;
  const device = deviceOf(cell);
  const holders = model.holders(cell);
  const celsius = model.temperature(cell);
  const use = model.use(cell);
  const problems = [quarantineOf(node, device), status.cordon, status, !holders.length && model.withheld(node), ...(status.conditions ?? [])];
  const holder = (allocation) => h('div', {},
    ownerLink(allocation, model.store.ownerName(allocation)),
    ` (${allocation.tenant}, ${allocation.state.toLowerCase()})`);
  return [
    h('h2', {}, nodeLink(node.name), device && `, device ${device.ordinal}`),
    facts({
      'Domain': topology.link(node.domain),
      'Model': device && (device.model ?? device.kind),
      'Health': model.health(cell),
      'Reason': problems.map((problem) => problem?.reason).filter(Boolean).join('; '),
      'Oversubscribed': status.oversubscribed?.map(({ what }) => what).join(', '),
      'Last reading': [use !== undefined && `${percent(use)} busy`, celsius && `${celsius} °C`].filter(Boolean).join(', '),
      'Use': holders.length ? holders.map(holder) : model.availability(cell),
      'Free on node': model.freeBesideOthers(node),
    }),
    h('a', { href: historyHref(cell) }, 'History'),
  ];
}
