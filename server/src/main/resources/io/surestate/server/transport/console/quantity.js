// Reads the amounts of the API, which have units.
import { sum } from './format.js';

const FACTORS = {
  m: 1e-3, k: 1e3, M: 1e6, G: 1e9, T: 1e12, P: 1e15, Ki: 2 ** 10, Mi: 2 ** 20, Gi: 2 ** 30, Ti: 2 ** 40, Pi: 2 ** 50, Ei: 2 ** 60,
};
const MILLIS = { ms: 1, s: 1e3, m: 6e4, h: 36e5, d: 864e5 };

/** 2, "500m", "1Gi" or "3kW" as cores, devices, bytes or watts. */
export function quantity(value = 0) {
  const [, number, prefix] = /^([\d.]*)(.*?)W?$/.exec(value);
  return number * (FACTORS[prefix] ?? 1);
}

/** Such as "1h30m". */
export const millis = (value = '') => sum([...value.matchAll(/(\d+)([a-z]+)/g)], ([, number, unit]) => number * MILLIS[unit]);
