// Sorts the fabric's cells into the categories of the legend.
import { STATES } from './fabric-model.js';
import { assignColours, colourTenants, COLOURS_MAX, paleColour, tenantColour, themeColour } from './theme.js';

/**
 * @typedef {object} Category
 * @property {string} key is the same for the categories that share a line of the legend
 * @property {string} group is its heading in the legend
 * @property {string} label
 * @property {string} colour
 * @property {number} devices
 * @property {number} nodes counts the nodes without devices
 * @property {string} [job] is a uid
 */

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
  'Node suspected': 'unavailable',
  'Node lost': 'unavailable',
  'Node planned': 'unavailable',
  'Node off': 'unavailable',
  'Node starting': 'unavailable',
  'Node stopping': 'unavailable',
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
};
/** A device that a job still holds is in service, so it has a line of the legend apart from the idle ones with the same fault. */
const IN_USE = ', in use';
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
const GROUPS = ['In service', 'Used', 'Partly other tenants', 'Reserved', 'Out of service', 'Free', 'Idle CPU-only node', 'Not known yet'];
const jobColours = new Map();

const ownerKey = (allocation) => allocation.task?.jobUid ?? `${allocation.tenant}/${allocation.name}`;
const bySize = (a, b) => b.devices - a.devices || b.nodes - a.nodes;

const healthLabel = (health, availability) => (health === 'Healthy' || availability === 'Out of service' || health === 'Node warning' ? health : health + IN_USE);

function useLabel(model, cell, holders, availability) {
  const use = model.use(cell);
  if (use >= IDLE_BELOW) return USES.find(({ below }) => use < below).label;
  if (!holders.length) return availability;
  return use === undefined ? 'No reading' : 'Allocated but idle';
}

/** Gives each of the largest owners a colour of its own. The others share one line of the legend, which is returned last. */
function colourOwners(owners, mode) {
  const ranked = owners.sort(bySize).map((owner) => owner.key);
  if (mode === 'tenant') colourTenants(ranked);
  else assignColours(jobColours, ranked);
  const [largest, rest] = [owners.slice(0, COLOURS_MAX), owners.slice(COLOURS_MAX)];
  for (const owner of largest) owner.colour = mode === 'tenant' ? tenantColour(owner.key) : jobColours.get(owner.key);
  const more = { key: '/more', group: 'Used', label: `${rest.length} more${mode === 'tenant' ? '' : ', in pale colours'}`, devices: 0, nodes: 0 };
  for (const owner of rest) {
    Object.assign(owner, { key: more.key, colour: mode === 'tenant' ? tenantColour(owner.key) : paleColour(owner.key) });
    Object.assign(more, { colour: owner.colour, devices: more.devices + owner.devices, nodes: more.nodes + owner.nodes });
  }
  return [...largest, more];
}

/**
 * A device that is out of service has the same colour in each mode, except that `health` shows the cause on a node that answers.
 * @param {import('./fabric-model.js').FabricModel} model
 * @param {import('./fabric-layout.js').Cell[]} cells
 * @param {'tenant' | 'job' | 'use' | 'health' | 'temperature'} mode
 * @param {string} [gang] uid of the only job to colour
 * @returns {{categories: Category[], legend: Category[], members: object[]}} members are the gang's cells
 */
export function colourCells(model, cells, mode, gang) {
  const colours = new Map([
    ...Object.entries(HEALTH).flatMap(([label, colour]) => [[label, colour], [label + IN_USE, colour]]),
    ...Object.entries(IDLE),
    ...[...USES, ...TEMPERATURES].map(({ label, colour }) => [label, colour]),
    ...Object.entries(NEUTRAL).map(([label, name]) => [label, themeColour(name)]),
  ]);
  const fixed = new Map(GROUPS.map((group) =>
    [group, new Map([...colours].map(([label, colour]) => [label, { key: `${group}/${label}`, group, label, colour, devices: 0, nodes: 0 }]))]));
  const owners = new Map();
  const members = [];
  let previous = {};
  const keyOf = mode === 'tenant' ? (allocation) => allocation.tenant : ownerKey;
  const byReading = mode === 'health' || mode === 'temperature';
  const named = (label, availability) =>
    fixed.get(byReading && availability !== 'Out of service' ? 'In service' : STATES[availability] ?? availability).get(label);

  function byOwner(holders) {
    const [first] = holders;
    const key = keyOf(first);
    if (holders.some((other) => keyOf(other) !== key)) return named('Several owners', 'Allocated');
    if (!owners.has(key)) {
      const look = mode === 'tenant' ? { label: key } : { label: model.store.ownerName(first), job: first.task?.jobUid };
      owners.set(key, { ...look, key, group: 'Used', devices: 0, nodes: 0 });
    }
    return owners.get(key);
  }

  function byMode(cell, holders, availability) {
    if (mode === 'health') return named(healthLabel(model.health(cell), availability), availability);
    if (availability === 'Out of service') return named(availability, availability);
    if (mode === 'temperature') {
      const celsius = model.temperature(cell);
      return named(TEMPERATURES.find(({ below }) => celsius < below)?.label ?? 'No reading', availability);
    }
    if (mode === 'use') return named(useLabel(model, cell, holders, availability), availability);
    if (availability !== 'Allocated') return named(availability, availability);
    if (holders !== previous.holders) previous = { holders, category: byOwner(holders) };
    return previous.category;
  }

  function byGang(cell, holders, availability) {
    // A task without devices marks its whole node.
    const own = model.store.allocationsOn(cell.node.name).filter((allocation) =>
      allocation.task?.jobUid === gang && (holders.includes(allocation) || !allocation.claim?.devices));
    if (!own.length) return named(availability === 'Allocated' ? 'Other jobs' : availability, availability);
    members.push(cell);
    return byMode(cell, own, availability === 'Out of service' ? availability : 'Allocated');
  }

  const categories = cells.map((cell) => {
    const category = (gang ? byGang : byMode)(cell, model.holders(cell), model.availability(cell));
    category[cell.device === undefined ? 'nodes' : 'devices']++;
    return category;
  });
  const legend = [...(owners.size ? colourOwners([...owners.values()], mode) : []), ...[...fixed.values()].flatMap((own) => [...own.values()])];
  return { categories, members, legend: legend.filter(({ devices, nodes }) => devices || nodes) };
}
