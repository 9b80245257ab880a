// What each tenant has held in a period and in each month, and what became of the device time.
import { choice, errorBox, h, hiddenSection, labelled, note, section, spacer, swatch, tenantLink, toolbar, update } from './dom.js';
import { lossesChart } from './losses-chart.js';
import { pick, Table } from './table.js';
import { colourTenants, tenantColour } from './theme.js';
import { poll } from './timers.js';
import { UsageChart } from './usage-chart.js';
import { HOUR_COLUMNS, readSums } from './usage-sums.js';

const DAY_MS = 86_400_000;
const MONTHS = 12;
const RELOAD_MS = 15_000;
const MONTHS_RELOAD_MS = 300_000;
const RESOURCES = { devices: 'Device-hours', cores: 'Core-hours' };
const RANGES = { '24h': 'Last 24 hours', '7d': 'Last 7 days', '30d': 'Last 30 days', 'this': 'This month', 'last': 'Last month' };
const TENANT = { Tenant: ({ tenant }) => [swatch(tenantColour(tenant)), tenantLink(tenant)] };

function monthStart(offset) {
  const now = new Date();
  return new Date(now.getFullYear(), now.getMonth() + offset).getTime();
}

/** @returns {{startMillis: number, endMillis?: number, step: 'HOUR' | 'DAY'}} */
function periodOf(range) {
  if (range === 'this') return { startMillis: monthStart(0), step: 'DAY' };
  if (range === 'last') return { startMillis: monthStart(-1), endMillis: monthStart(0), step: 'DAY' };
  return range === '24h' ? { startMillis: Date.now() - DAY_MS, step: 'HOUR' } : { startMillis: Date.now() - parseInt(range, 10) * DAY_MS, step: 'DAY' };
}

/** @param {import('./main.js').Context} context */
export function usageView({ signal }) {
  const [errors, monthErrors] = [errorBox(), errorBox()];
  const [caveat, monthCaveat] = [note(), note()];
  const range = choice('range', RANGES, reload);
  const resource = choice('resource', RESOURCES, draw);
  const chart = new UsageChart(signal);
  const totals = new Table({ ...TENANT, ...HOUR_COLUMNS }, 'No job has run in this period.');
  const leases = new Table({ ...TENANT, ...pick(HOUR_COLUMNS, ...Object.values(RESOURCES)) }, '');
  const leaseSection = hiddenSection('leases', 'Holds and named allocations', leases.element);
  const months = new Table({ Month: (row) => row.month, ...TENANT, ...HOUR_COLUMNS }, 'No job has run in these months.');
  const losses = lossesChart();
  let polls = new AbortController();
  let read;

  function draw() {
    if (read) chart.show({ ...read, field: resource.value, label: RESOURCES[resource.value] });
  }

  function reload() {
    polls.abort();
    polls = new AbortController();
    const active = AbortSignal.any([signal, polls.signal]);
    losses.follow(() => periodOf(range.value), active);
    poll(RELOAD_MS, active, errors, async () => {
      const period = periodOf(range.value);
      const { step, ...window } = period;
      const [whole, steps, kept] = await Promise.all([{ by: 'TENANT' }, { by: `TENANT,${step}` }, { by: 'TENANT', leases: true }]
        .map((query) => readSums({ ...window, ...query }, active)));
      read = { period, tenants: whole.rows.map(({ tenant }) => tenant), rows: steps.rows };
      colourTenants(read.tenants);
      draw();
      totals.show(whole.rows);
      update(caveat, whole.caveat);
      leaseSection.hidden = !kept.rows.length;
      leases.show(kept.rows);
    });
  }

  reload();
  poll(MONTHS_RELOAD_MS, signal, monthErrors, async () => {
    const sums = await readSums({ startMillis: monthStart(1 - MONTHS), by: 'MONTH,TENANT' }, signal);
    months.show(sums.rows.sort((a, b) => b.month.localeCompare(a.month)));
    update(monthCaveat, sums.caveat);
  });
  return [
    toolbar('Usage by tenant', spacer(), labelled('Chart', resource), labelled('Period', range)),
    errors, chart.element, h('div', { id: 'totals' }, totals.element), caveat, leaseSection, losses.element,
    section('Hours by month and tenant', monthErrors, h('div', { className: 'months' }, months.element), monthCaveat),
  ];
}
