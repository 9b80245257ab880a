// Sorts the fabric's cells into the categories of the legend.
import { categoryColour, tenantColour, themeColour } from './theme.js';

/** @typedef {{label: string, colour: string, cells: number, owner?: boolean, job?: string}} Category */

const NEUTRAL = {
  'Other jobs': 'other',
  'Several owners': 'shared',
  'Other tenants': 'other',
  'Partly other tenants': 'partial',
  'On a full node': 'full',
  'Reserved': 'reserved',
  'Free': 'free',
  'Idle CPU-only node': 'free',
  'Out of service': 'unavailable',
  'Not known yet': 'unknown',
  'No reading': 'unknown',
};
const HEALTH = {
  'Healthy': '#6cc5a1',
  'Node warning': '#e3d34a',
  'Cordoned': '#3b82f6',
  'Draining': '#8b5cf6',
  'Quarantined': '#e879b9',
  'Unhealthy': '#e02d2d',
  'Node suspected': '#f08c00',
  'Node lost': '#96203c',
  'Node planned': '#8b96a8',
};
const TEMPERATURES = [
  { below: 40, label: 'Below 40 °C', colour: '#3566b8' },
  { below: 50, label: '40 to 49 °C', colour: '#5e9fd6' },
  { below: 60, label: '50 to 59 °C', colour: '#a5d2e3' },
  { below: 70, label: '60 to 69 °C', colour: '#f3dc85' },
  { below: 80, label: '70 to 79 °C', colour: '#f4a04e' },
  { below: 90, label: '80 to 89 °C', colour: '#e2502f' },
  { below: Infinity, label: '90 °C and above', colour: '#a8123a' },
];
const IDLE_BELOW = 0.02;
const IDLE = { 'Allocated but idle': '#e2502f' };
const USES = [
  { below: 0.25, label: 'Below 25 % busy', colour: '#c3e3a4' },
  { below: 0.5, label: '25 to 49 % busy', colour: '#7cc6a2' },
  { below: 0.75, label: '50 to 74 % busy', colour: '#359cb0' },
  { below: Infinity, label: '75 % busy and above', colour: '#2460b0' },
];
const JOB_COLOURS_MAX = 200_000;
const jobColours = new Map();

const ownerKey = (allocation) => allocation.task?.jobUid ?? `${allocation.tenant}/${allocation.name}`;

function useLabel(model, cell, holders) {
  const use = model.use(cell);
  if (use >= IDLE_BELOW) return USES.find(({ below }) => use < below).label;
  if (!holders.length) return model.availability(cell);
  return use === undefined ? 'No reading' : 'Allocated but idle';
}

/**
 * @param {import('./fabric-model.js').FabricModel} model
 * @param {import('./fabric-layout.js').Cell[]} cells
 * @param {'tenant' | 'job' | 'use' | 'health' | 'temperature'} mode
 * @param {string} [gang] uid of the only job to colour
 * @returns {{categories: Category[], legend: Category[], members: object[]}} members are the gang's cells
 */
export function colourCells(model, cells, mode, gang) {
  if (jobColours.size > JOB_COLOURS_MAX) jobColours.clear();
  const fixed = new Map([
    ...Object.entries(HEALTH),
    ...Object.entries(IDLE),
    ...[...USES, ...TEMPERATURES].map(({ label, colour }) => [label, colour]),
    ...Object.entries(NEUTRAL).map(([label, name]) => [label, themeColour(name)]),
  ].map(([label, colour]) => [label, { label, colour, cells: 0 }]));
  const owners = new Map();
  const members = [];
  let previous = {};
  const keyOf = mode === 'tenant' ? (allocation) => allocation.tenant : ownerKey;

  function byOwner(holders) {
    const [first] = holders;
    const key = keyOf(first);
    if (holders.some((other) => keyOf(other) !== key)) return fixed.get('Several owners');
    if (!owners.has(key)) {
      const look = mode === 'tenant'
        ? { label: key, colour: tenantColour(key) }
        : { label: model.store.ownerName(first), colour: categoryColour(jobColours, key), job: first.task?.jobUid };
      owners.set(key, { ...look, owner: true, cells: 0 });
    }
    return owners.get(key);
  }

  function byMode(cell, holders) {
    if (mode === 'health') return fixed.get(model.health(cell));
    if (mode === 'temperature') {
      const celsius = model.temperature(cell);
      return fixed.get(TEMPERATURES.find(({ below }) => celsius < below)?.label ?? 'No reading');
    }
    holders ??= model.holders(cell);
    if (mode === 'use') return fixed.get(useLabel(model, cell, holders));
    if (!holders.length) return fixed.get(model.availability(cell));
    if (holders !== previous.holders) previous = { holders, category: byOwner(holders) };
    return previous.category;
  }

  function byGang(cell) {
    const holders = model.holders(cell);
    // A task without devices marks its whole node.
    const own = model.store.allocationsOn(cell.node.name).filter((allocation) =>
      allocation.task?.jobUid === gang && (holders.includes(allocation) || !allocation.claim?.devices));
    if (!own.length) return fixed.get(holders.length ? 'Other jobs' : model.availability(cell));
    members.push(cell);
    return byMode(cell, own);
  }

  const categories = cells.map((cell) => {
    const category = gang ? byGang(cell) : byMode(cell);
    category.cells++;
    return category;
  });
  const legend = [...[...owners.values()].sort((a, b) => b.cells - a.cells), ...fixed.values()];
  return { categories, members, legend: legend.filter((category) => category.cells) };
}
