import { choice, errorBox, h, labelled, note, spacer, swatch, toolbar, update } from './dom.js';
import { count, naturalOrder, sum } from './format.js';
import { lossesChart } from './losses-chart.js';
import { monthsChart } from './months-chart.js';
import { numeric, Table } from './table.js';
import { colourTenants, tenantColour, themeColour } from './theme.js';
import { poll } from './timers.js';
import uPlot from './uplot.js';
import { intervalOf, loadHistory, means } from './usage-history.js';

const HOUR_MS = 3_600_000;
const HOURS = { '1h': 1, '5m': 1 / 12, '24h': 24, '7d': 168 };
const RANGES = { '5m': '5 minutes', '1h': 'hour', '24h': '24 hours', '7d': '7 days' };
const RESOURCES = { devices: 'Devices', cores: 'CPU cores' };
/** For uPlot: the least seconds between ticks, their label, and what is added in a new year, month or day. */
const TIME_TICKS = [
  [86_400, '{YYYY}-{MM}-{DD}'],
  [60, '{HH}:{mm}', '\n{YYYY}-{MM}-{DD}', null, '\n{YYYY}-{MM}-{DD}', null, null, null, 1],
  [0, '{HH}:{mm}:{ss}'],
];
const STEPS = 300;
const REDRAW_MS = 2_000;
const CURVES_MAX = 10;
const WATCHED_MAX = 200_000;

/** @param {import('./main.js').Context} context */
export function usageView({ store, params, signal }) {
  const errors = errorBox();
  const accuracy = note('Loading…');
  const container = h('div', { className: 'panel chart', role: 'img', ariaLabel: 'Chart of the table below' });
  const range = choice('range', RANGES, reload);
  const resource = choice('resource', RESOURCES, draw);
  const table = new Table({
    'Tenant': ({ tenant }) => [swatch(tenantColour(tenant)), tenant],
    'Now': numeric((row) => row.now),
    'Mean': numeric((row) => row.mean),
    'Highest point': numeric((row) => Math.max(...row.values)),
    'Total': numeric((row) => row.mean * HOURS[range.value],
      (hours) => `${count(hours)} ${resource.value === 'cores' ? 'core' : 'device'}-hours`),
  }, 'Nothing was allocated in this period.');
  const losses = lossesChart();
  const since = (now) => now - HOURS[range.value] * HOUR_MS;
  /** Released since the history was read. */
  const watched = new Map();
  let loading = new AbortController();
  let past;
  let chart;
  let chartKey;

  function reload() {
    loading.abort();
    loading = new AbortController();
    const active = AbortSignal.any([signal, loading.signal]);
    past = undefined;
    watched.clear();
    update(accuracy, 'Loading…');
    losses.follow(since, active);
    poll(REDRAW_MS, active, errors, async () => {
      if (store.loaded) past ??= await loadHistory(store, since(Date.now()), active);
      draw();
    });
  }

  function draw() {
    if (!past) return;
    const end = Date.now();
    const start = since(end);
    const live = [...store.allocations].map(([id, allocation]) => [id, intervalOf(allocation)]);
    const rows = tenantRows(new Map([...live, ...past.intervals, ...watched]).values(), resource.value, start, end);
    colourTenants(rows.map((row) => row.tenant));
    const curves = rows.slice(0, CURVES_MAX).sort((a, b) => naturalOrder(a.tenant, b.tenant));
    const seconds = Array.from({ length: STEPS }, (_, step) => (start + ((step + 1) * (end - start)) / STEPS) / 1000);
    const data = [seconds, ...curves.map((row) => row.values)];
    const options = chartOptions(curves, RESOURCES[resource.value], container.clientWidth - 28);
    const key = JSON.stringify(options);
    if (key === chartKey) {
      chart.setData(data);
    } else {
      chart?.destroy();
      [chart, chartKey] = [new uPlot(options, data, container), key];
    }
    table.show(rows);
    update(accuracy, [
      `Allocated resources from the retained ledger history, as means over ${count((end - start) / STEPS / 1000)} s.`,
      ...past.caveats,
      rows.length > CURVES_MAX ? `The chart shows the ${CURVES_MAX} largest tenants.` : '',
    ].join(' '));
  }

  if (!params.range) range.value = '1h';
  store.addEventListener('replace', reload, { signal });
  store.addEventListener('release', ({ detail }) => {
    if (watched.set(detail.id, intervalOf(detail)).size > WATCHED_MAX) reload();
  }, { signal });
  addEventListener('themechange', draw, { signal });
  addEventListener('resize', draw, { signal });
  signal.addEventListener('abort', () => chart?.destroy());
  reload();
  return [
    toolbar('Usage by tenant', spacer(), labelled('Resource', resource), labelled('Last', range)),
    errors,
    container,
    accuracy,
    table.element,
    losses.element,
    monthsChart(signal),
  ];
}

/** Largest first. */
function tenantRows(intervals, resource, start, end) {
  return [...Map.groupBy(intervals, (interval) => interval.tenant)]
    .map(([tenant, own]) => {
      const values = means(own, resource, start, end, STEPS);
      const now = sum(own, (interval) => (interval.to === Infinity ? interval[resource] : 0));
      return { tenant, values, now, mean: sum(values, (value) => value) / STEPS };
    })
    .filter((row) => row.mean || row.now)
    .sort((a, b) => b.mean - a.mean);
}

function chartOptions(curves, label, width) {
  const line = { stroke: themeColour('line'), width: 1 };
  const axis = { stroke: themeColour('muted'), grid: line, ticks: line };
  return {
    width,
    height: 320,
    cursor: { drag: { x: false } },
    scales: { y: { range: (_chart, _min, max) => [0, Math.max(1, 1.1 * max)] } },
    axes: [{ ...axis, space: 90, values: TIME_TICKS }, { ...axis, label, size: 64 }],
    series: [{ value: '{YYYY}-{MM}-{DD} {HH}:{mm}' }, ...curves.map(({ tenant }) => ({ label: tenant, stroke: tenantColour(tenant), width: 2 }))],
  };
}
