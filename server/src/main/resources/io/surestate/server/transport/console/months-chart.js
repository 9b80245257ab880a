import { pages } from './api.js';
import { errorBox, h, meter, note, section, swatch, update } from './dom.js';
import { count, localTime } from './format.js';
import { keyed, numeric, Table } from './table.js';
import { tenantColour } from './theme.js';
import { poll } from './timers.js';

const MONTHS = 12;
const HOUR_MS = 3_600_000;
const RELOAD_MS = 300_000;

/** A bar chart of the hours that each tenant has held in each calendar month of the browser's time zone. */
export function monthsChart(signal) {
  const errors = errorBox();
  const caveat = note('');
  let rows = [];
  const bar = (field) => keyed((row) => row[field],
    (row) => meter(row[field], rows.reduce((most, other) => Math.max(most, other[field]), 0) || 1, count(row[field])));
  const table = new Table({
    'Month': keyed((row) => row.month, (row) => row.month),
    'Tenant': keyed((row) => row.tenant, ({ tenant }) => [swatch(tenantColour(tenant)), tenant]),
    'Device-hours': bar('devices'),
    'Device-hours used': numeric((row) => row.used),
    'Core-hours': bar('cores'),
  }, 'No job has run in these months.');

  poll(RELOAD_MS, signal, errors, async () => {
    const now = new Date();
    const startMillis = new Date(now.getFullYear(), now.getMonth() - MONTHS + 1).getTime();
    const query = { startMillis, by: 'MONTH,TENANT', timeZone: Intl.DateTimeFormat().resolvedOptions().timeZone };
    const read = [];
    for await (const page of pages('usage', query, signal)) {
      read.push(...(page.sums ?? []).map(({ key, amounts = {} }) => ({
        ...key,
        devices: (amounts.deviceMillisHeld ?? 0) / HOUR_MS,
        used: (amounts.deviceMillisUsed ?? 0) / HOUR_MS,
        cores: (amounts.cpuMillisHeld ?? 0) / HOUR_MS,
      })));
      update(caveat, Date.parse(page.completeFrom) > startMillis ? `The sums are complete from ${localTime(page.completeFrom)}.` : '');
    }
    rows = read.sort((a, b) => b.month.localeCompare(a.month) || b.devices - a.devices || b.cores - a.cores);
    table.show(rows);
  });
  return section('Hours by month and tenant', errors, h('div', { className: 'months' }, table.element), caveat);
}
