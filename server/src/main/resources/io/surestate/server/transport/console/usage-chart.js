// A chart of stacked bars: the hours that each tenant has held in each hour or day.
import { h } from './dom.js';
import { sum } from './format.js';
import { COLOURS_MAX, tenantColour, themeColour } from './theme.js';
import uPlot from './uplot.js';

/** For uPlot: the least seconds between ticks, their label, and what is added in a new year, month or day. */
const TIME_TICKS = [
  [86_400, '{YYYY}-{MM}-{DD}'],
  [0, '{HH}:{mm}', '\n{YYYY}-{MM}-{DD}', null, '\n{YYYY}-{MM}-{DD}', null, null, null, 1],
];
const PADDING = 28;

/** Returns the starts of the local hours or days that a period touches, and of the one after them. */
function startsOf({ startMillis, endMillis = Date.now(), step }) {
  const at = new Date(startMillis);
  at.setHours(step === 'DAY' ? 0 : at.getHours(), 0, 0, 0);
  const starts = [at.getTime()];
  while (starts.at(-1) < endMillis) starts.push(step === 'DAY' ? at.setDate(at.getDate() + 1) : starts.at(-1) + 3_600_000);
  return starts;
}

export class UsageChart {
  element = h('div', { className: 'panel chart', role: 'img', ariaLabel: 'Chart of the table below' });
  #plot;
  #shown;

  constructor(signal) {
    for (const event of ['themechange', 'resize']) addEventListener(event, () => this.#shown && this.show(this.#shown), { signal });
    signal.addEventListener('abort', () => this.#plot?.destroy());
  }

  /** @param {{period: object, tenants: string[], rows: object[], field: string, label: string}} shown has the largest tenant first */
  show(shown) {
    this.#shown = shown;
    const { period, tenants, rows, field, label } = shown;
    const starts = startsOf(period);
    const byStart = Map.groupBy(rows, (row) => starts.findLast((start) => start <= Date.parse(row.start)));
    const rank = new Map(tenants.map((tenant, i) => [tenant, Math.min(i, COLOURS_MAX)]));
    // Each bar has the sum of its tenant and the larger ones, and is drawn over the taller bars of the smaller tenants.
    const layers = tenants.slice(0, COLOURS_MAX + 1).map((tenant, i) => ({
      colour: tenantColour(tenant),
      values: starts.map((start) => sum(byStart.get(start), (row) => (rank.get(row.tenant) <= i ? row[field] : 0))),
    })).reverse();
    const line = { stroke: themeColour('line'), width: 1 };
    const axis = { stroke: themeColour('muted'), grid: line, ticks: line };
    this.#plot?.destroy();
    this.#plot = new uPlot({
      width: this.element.clientWidth - PADDING,
      height: 260,
      legend: { show: false },
      cursor: { show: false },
      scales: { y: { range: (_plot, _min, max) => [0, 1.1 * max || 1] } },
      axes: [{ ...axis, space: 90, values: TIME_TICKS }, { ...axis, label: `${label} per ${period.step.toLowerCase()}`, size: 64 }],
      series: [{}, ...layers.map(({ colour }) => ({ fill: colour, width: 0, points: { show: false }, paths: uPlot.paths.bars({ align: 1, size: [0.9] }) }))],
    }, [starts.map((start) => start / 1000), ...layers.map(({ values }) => values)], this.element);
  }
}
