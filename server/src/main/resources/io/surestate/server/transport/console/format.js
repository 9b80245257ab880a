// Text and numbers for display.

const NUMBER = new Intl.NumberFormat('en', { maximumFractionDigits: 2 });
const TIME = { year: 'numeric', month: '2-digit', day: '2-digit', hour: '2-digit', minute: '2-digit', second: '2-digit', timeZoneName: 'short' };
const CONTROLS = /[\x00-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]/g;

export const count = (number = 0) => NUMBER.format(number);
export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;
export const sum = (items = [], amount) => items.reduce((total, item) => total + amount(item), 0);
export const naturalOrder = new Intl.Collator('en', { numeric: true }).compare;

export const percent = (fraction) => `${Math.round(100 * fraction)} %`;

function scaled(value, step, units) {
  const power = Math.min(units.length - 1, Math.max(0, Math.floor(Math.log(value) / Math.log(step) + 1e-9)));
  return `${count(Number((value / step ** power).toPrecision(4)))} ${units[power]}`;
}

export const bytes = (value) => scaled(value, 1024, ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB']);
export const watts = (value) => scaled(value, 1000, ['W', 'kW', 'MW']);
export const energy = (joules) => scaled(joules / 3600, 1000, ['Wh', 'kWh', 'MWh']);

/** The largest unit, and the next while it still matters: 45s, 12m, 3h20m, 14h, 2d4h. */
export function duration(millis) {
  const parts = [['d', millis / 864e5], ['h', (millis / 36e5) % 24], ['m', (millis / 6e4) % 60], ['s', (millis / 1e3) % 60]]
    .map(([unit, amount]) => [Math.floor(amount), unit]);
  const first = parts.findIndex(([amount]) => amount > 0);
  if (first < 0) return '0s';
  const detail = first < 2 && parts[first][0] < 10 && parts[first + 1][0] > 0;
  return parts.slice(first, first + (detail ? 2 : 1)).flat().join('');
}

/** The first clause of a reason. If that only counts the tasks that fit, a budget goes before it, or the next clause after it. */
export function headline(reason = '') {
  const [first, ...rest] = reason.replace(/^group main: /, '').split(/; |\. /);
  if (!rest.length || !/ tasks fit/.test(first)) return first;
  const budget = rest.find((clause) => clause.startsWith('budget '));
  return budget ? `${budget}; ${first}` : `${first}; ${rest[0]}`;
}

/** Local time, as 2026-11-30 08:00:00 CET. */
export const localTime = (instant) => new Date(instant).toLocaleString('sv-SE', TIME);

/** The server's messages have their times in UTC. */
export const withLocalTimes = (text) => text?.replaceAll(/\d{4}-\d\d-\d\dT[\d:.]{5,}Z/g, localTime);

export const capitalized = (text) => text.replace(/^./, (first) => first.toUpperCase());

/** "NODE_LOST" becomes "Node lost". */
export const sentence = (constant) => constant[0] + constant.slice(1).toLowerCase().replaceAll('_', ' ');

/** Replaces control characters, including those that reorder text. */
export const printable = (text) => text.replace(CONTROLS, '\ufffd');

/** How many items are in each state, as in "7 running, 1 failed". */
export const tally = (items, stateOf) =>
  [...Map.groupBy(items, stateOf)].map(([state, own]) => `${count(own.length)} ${sentence(state).toLowerCase()}`).join(', ');

/** Writes a node's domains as the API does, such as `hall=east/rack=r7`. */
export const pathOf = (domains) => domains.map(({ level, name }) => `${level}=${name}`).join('/');

/** Writes names as a host list of Slurm, such as `gpu-[01-04,07],login`. */
export function hostRanges(names) {
  const parts = names.toSorted(naturalOrder).map((name) => /^(.*?)(\d{0,15})$/.exec(name));
  return [...Map.groupBy(parts, ([name, prefix, digits]) => (digits ? prefix : `${name} `)).values()].map((own) => {
    if (own.length === 1) return own[0][0];
    const runs = [];
    for (const [, , digits] of own) {
      const run = runs.at(-1);
      if (run && digits === String(Number(run.at(-1)) + 1).padStart(run[0].length, '0')) run[1] = digits;
      else runs.push([digits]);
    }
    return `${own[0][1]}[${runs.map((run) => run.join('-')).join(',')}]`;
  }).join(',');
}
