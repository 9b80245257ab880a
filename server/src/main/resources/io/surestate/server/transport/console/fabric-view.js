import {
  choice, errorBox, facts, h, href, jobLink, labelled, link, nodeLink, note, ownerLink, panel, remember, spacer, swatch,
  toolbar, update,
} from './dom.js';
import { domainTable } from './domains.js';
import { FabricCanvas, ZOOM_STEP } from './fabric-canvas.js';
import { colourCells } from './fabric-colours.js';
import { bounds, layOut } from './fabric-layout.js';
import { deviceOf, FabricModel, quarantineOf } from './fabric-model.js';
import { count, percent, plural, sum } from './format.js';
import { poll } from './timers.js';

const MODES = { tenant: 'Tenant', job: 'Job', use: 'Device use', health: 'Health', temperature: 'Temperature' };
const POLL_MS = 3_000;
const OWNERS_MAX = 10;

/** @param {import('./main.js').Context} context */
export function fabricView(context) {
  const { store, tenant, params, signal } = context;
  const model = new FabricModel(context);
  const summary = note();
  const gang = params.job && h('p', { id: 'gang' });
  const legend = h('ul', { className: 'legend' });
  const details = h('div', { id: 'selection', className: 'panel stack', ariaLive: 'polite' });
  const [usageErrors, telemetryErrors, topologyErrors] = [errorBox(), errorBox(), errorBox()];
  const domains = domainTable();
  const sums = h('div', { id: 'domains', hidden: true }, domains.element);
  const showSelection = () => update(details, describe(model, canvas.selected));
  const canvas = new FabricCanvas(signal, {
    onSelect: showSelection,
    onOpen: () => {
      remember({ node: canvas.selected.node.name, device: deviceOf(canvas.selected)?.ordinal ?? '' });
      location.assign(historyHref(canvas.selected));
    },
  });
  const mode = choice('colour', MODES, restart);
  const search = h('input', { id: 'find', type: 'search', placeholder: 'Find node', ariaLabel: 'Find node' });
  let polls = new AbortController();
  let topologyVersion;
  let gangBox;
  let categories;

  function refresh() {
    const layout = topologyVersion === store.topologyVersion ? canvas.layout : layOut(store.nodes.values());
    topologyVersion = store.topologyVersion;
    const coloured = colourCells(model, layout.cells, mode.value, params.job);
    gangBox = coloured.members.length ? bounds(coloured.members) : undefined;
    categories = coloured.categories;
    canvas.show(layout, categories.map((category) => category.colour));
    update(summary, store.loaded ? summarize([...store.nodes.values()]) : 'Loading…');
    update(legend, legendItems(coloured.legend, findNext));
    if (gang && store.loaded) update(gang, describeGang(store, params.job));
    showSelection();
  }

  function restart() {
    polls.abort();
    polls = new AbortController();
    const active = AbortSignal.any([signal, polls.signal]);
    update(telemetryErrors);
    if (mode.value === 'temperature' || mode.value === 'use') {
      poll(POLL_MS, active, telemetryErrors, () => model.loadTelemetry(active).then(refresh));
    }
    refresh();
  }

  function find(name, device) {
    const { tiles, cells } = canvas.layout;
    const tile = tiles.find((each) => each.name === name) ?? tiles.find((each) => each.name.includes(name));
    search.setCustomValidity(tile ? '' : 'No node has this name.');
    if (!search.reportValidity()) return;
    const named = device && cells.find((cell) => cell.node.name === name && String(deviceOf(cell)?.ordinal) === device);
    reveal(named || cells[tile.first]);
    canvas.element.focus();
  }

  /** One unhealthy device among 80,000 is too small to spot. */
  function findNext(label) {
    const { layout: { cells }, selected } = canvas;
    const after = cells.findLastIndex((cell) => cell.node === selected?.node);
    const firstAfter = (index) => cells.find((_, i) => i > index && categories[i].label === label);
    reveal(firstAfter(after) ?? firstAfter(-1));
  }

  function reveal(cell) {
    canvas.select(cell);
    canvas.fit(() => canvas.layout.tiles.find((tile) => tile.name === cell.node.name));
  }

  async function loadTopology() {
    const topology = await model.loadTopology(signal);
    sums.hidden = !topology.domains.length;
    domains.show([topology.total, ...topology.domains]);
    refresh();
  }

  function start() {
    restart();
    poll(POLL_MS, signal, topologyErrors, loadTopology);
    if (tenant) poll(POLL_MS, signal, usageErrors, () => model.loadOtherTenants(signal).then(refresh));
    if (params.node) find(params.node, params.device);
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
    h('div', { className: 'fabric' }, canvas.element, h('aside', { className: 'stack' },
      panel(h('h2', {}, 'Legend'), legend, tenant && note('Use by other tenants is known per node, not per device.')),
      details)),
    note('Drag or Shift+arrows: pan · Wheel, + or −: zoom · 0: fit · Click or arrows: select · Enter: history'),
    sums,
  ];
}

function summarize(nodes) {
  const cpuOnly = nodes.filter((node) => !node.devices.length).length;
  const devices = plural(sum(nodes, (node) => node.devices.length), 'device');
  return `${plural(nodes.length, 'node')}${cpuOnly ? ` (${count(cpuOnly)} CPU-only)` : ''}, ${devices}`;
}

/** @param {import('./fabric-colours.js').Category[]} categories */
function legendItems(categories, findNext) {
  const item = ({ colour, label, job, cells }) => h('li', {},
    swatch(colour),
    job
      ? link(label, 'fabric', { job, colour: 'job' })
      : h('button', { title: 'Go to the next such node', disabled: !colour, onclick: () => findNext(label) }, label),
    h('span', { className: 'push muted' }, count(cells)));
  const owners = categories.filter((category) => category.owner);
  const rest = owners.slice(OWNERS_MAX);
  const more = { label: `${count(rest.length)} more (colours repeat)`, cells: sum(rest, (owner) => owner.cells) };
  return [...owners.slice(0, OWNERS_MAX), ...(rest.length ? [more] : []), ...categories.slice(owners.length)].map(item);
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

function describe(model, cell) {
  if (!cell) {
    return note('Each square is a device or a CPU-only node, grouped by node and topology domain. ',
      'Select one for details, or a legend entry to find its devices.');
  }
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
      'Domain': node.domain,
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
