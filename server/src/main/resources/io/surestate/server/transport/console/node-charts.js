// The charts of one node's telemetry.
import { h } from './dom.js';
import { bytes, percent, sum, watts } from './format.js';
import { LiveChart } from './live-chart.js';
import { quantity } from './quantity.js';
import { meanUse } from './resources.js';

const total = (items, field) => sum(items, (item) => quantity(item[field])) || undefined;
const celsius = (degrees) => `${Math.round(degrees)} °C`;

/** @returns {{element: HTMLElement, add: (reading?: object) => void}} */
export function nodeCharts(spec, signal) {
  const charts = [
    ['Device use', percent, 1, ({ devices }) => meanUse(devices)],
    ['Device memory', bytes, total(spec.devices, 'memory'), ({ devices }) => devices && (total(devices, 'memoryUsed') ?? 0)],
    ['Device power', watts, total(spec.devices, 'maxPower'), ({ devices }) => total(devices, 'powerWatts')],
    ['CPU load', percent, 1, ({ loadMilli = 0 }) => loadMilli / 1000],
    ['Memory used', bytes, quantity(spec.memory), ({ memoryUsed }) => quantity(memoryUsed)],
    ['Highest temperature', celsius, 100, (reading) => reading.temperatureCelsius],
    spec.nics?.some((nic) => nic.speed) && ['Busiest network interface', percent, 1, ({ networkMilli = 0 }) => networkMilli / 1000],
  ].filter(Boolean).map(([title, text, ceiling, read]) => ({ chart: new LiveChart(title, text, ceiling || 1, signal), read }));
  return {
    element: h('div', { className: 'charts' }, charts.map(({ chart }) => chart.element)),
    add: (reading) => charts.forEach(({ chart, read }) => chart.add(reading && read(reading))),
  };
}
