import { h } from './dom.js';
import { themeColour } from './theme.js';
import uPlot from './uplot.js';

const WINDOW_SECONDS = 600;
const WINDOW_SECONDS_MIN = 60;
const HEIGHT = 130;

/** One figure over the last minutes. Servers keep no time series, so it begins when the view opens. */
export class LiveChart {
  #points = [];
  #text;
  #ceiling;
  #plot;
  #value = h('strong', {});
  #canvas = h('div', { role: 'img' });

  /** @param {(value: number) => string} text @param {number} ceiling the axis reaches at least this far */
  constructor(title, text, ceiling, signal) {
    this.#text = text;
    this.#ceiling = ceiling;
    this.#canvas.ariaLabel = `Chart of ${title.toLowerCase()}`;
    this.element = h('div', { className: 'panel chart', hidden: true },
      h('div', { className: 'toolbar' }, h('span', { className: 'muted' }, title), this.#value), this.#canvas);
    for (const event of ['themechange', 'resize']) addEventListener(event, () => this.#draw(true), { signal });
    signal.addEventListener('abort', () => this.#plot?.destroy());
  }

  /** @param {number} [value] absent for a gap; the chart stays hidden until it has a value */
  add(value) {
    const now = Date.now() / 1000;
    this.#points = [...this.#points.filter(([time]) => time > now - WINDOW_SECONDS), [now, value ?? null]];
    this.element.hidden &&= value === undefined;
    this.#value.textContent = value === undefined ? 'No reading' : this.#text(value);
    queueMicrotask(() => this.#draw(false));
  }

  #draw(anew) {
    if (this.element.hidden) return;
    const data = [0, 1].map((index) => this.#points.map((point) => point[index]));
    if (this.#plot?.width === this.#canvas.clientWidth && !anew) return this.#plot.setData(data);
    this.#plot?.destroy();
    this.#plot = new uPlot(this.#options(), data, this.#canvas);
  }

  #options() {
    const line = { stroke: themeColour('line'), width: 1 };
    const axis = { stroke: themeColour('muted'), grid: line, ticks: { show: false } };
    const clock = (seconds) => new Date(1000 * seconds).toLocaleTimeString('en-GB');
    const colour = themeColour('accent');
    return {
      width: this.#canvas.clientWidth,
      height: HEIGHT,
      legend: { show: false },
      cursor: { show: false },
      scales: {
        x: { range: (_plot, first) => [Math.min(first, Date.now() / 1000 - WINDOW_SECONDS_MIN), Date.now() / 1000] },
        y: { range: (_plot, _min, max) => [0, max > this.#ceiling ? 1.1 * max : this.#ceiling] },
      },
      axes: [
        { ...axis, size: 24, space: 90, values: (_plot, ticks) => ticks.map(clock) },
        { ...axis, size: 76, splits: (_plot, _axis, _min, max) => [0, max / 2, max], values: (_plot, ticks) => ticks.map(this.#text) },
      ],
      series: [{}, { stroke: colour, fill: `${colour}22`, width: 2, points: { show: false } }],
    };
  }
}
