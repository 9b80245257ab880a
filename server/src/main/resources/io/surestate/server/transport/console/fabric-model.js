import { pages } from './api.js';
import { sentence, sum } from './format.js';
import { nodeState } from './node-health.js';
import { occupies } from './resources.js';

/** @typedef {import('./fabric-layout.js').Cell} Cell */

export const deviceOf = (cell) => (cell.device === undefined ? undefined : cell.node.devices[cell.device]);
export const quarantineOf = (node, device) => node.status.quarantined?.find((q) => q.ordinal === device?.ordinal);
export const shareOf = (allocation, ordinal) =>
  allocation.claim?.devices?.find((share) => share.ordinal === ordinal)?.milli ?? 0;

/** These availabilities count as used in the table of domains. Each other one is a state by itself. */
export const STATES = { 'Allocated': 'Used', 'On a full node': 'Used', 'Other tenants': 'Used' };

/** The legend's label and an explanation, for each cause that withholds a node's unallocated devices. */
const WITHHELD = {
  OUT_OF_SERVICE: { label: 'Out of service' },
  FULL: { label: 'On a full node', reason: 'All cores or all memory of the node are allocated' },
  RESERVATION: { label: 'Reserved', reason: 'In an advance reservation' },
  PREALLOCATION: { label: 'Reserved', reason: 'Kept for a recurring job' },
  BACKFILL: { label: 'Reserved', reason: 'Kept for the first waiting job' },
};
const NONE = [];
const holderCache = new WeakMap();

/** Cached, since every change recolours all cells. Devices with the same sole holder share one array. */
function holdersByOrdinal(allocations) {
  let holders = holderCache.get(allocations);
  if (holders) return holders;
  holders = [];
  for (const allocation of allocations.filter(occupies)) {
    const sole = [allocation];
    for (const { ordinal } of allocation.claim?.devices ?? []) holders[ordinal] = holders[ordinal]?.concat(sole) ?? sole;
  }
  holderCache.set(allocations, holders);
  return holders;
}

/** What is known about each cell: from the watch, and from lists for what the watch does not carry. */
export class FabricModel {
  #tenant;
  #readings = new Map();
  /** By node: how many allocations and devices other tenants hold. */
  #foreign = new Map();
  #topology;

  /** @param {import('./main.js').Context} context */
  constructor({ store, topology, tenant }) {
    this.store = store;
    this.#topology = topology;
    this.#tenant = tenant;
  }

  /** @param {Cell} cell @returns {object[]} its visible allocations, without those that still wait for it */
  holders(cell) {
    const allocations = this.store.allocationsOn(cell.node.name);
    if (cell.device === undefined) return allocations.filter(occupies);
    return holdersByOrdinal(allocations)[deviceOf(cell).ordinal] ?? NONE;
  }

  /** @param {Cell} cell */
  health(cell) {
    const { status } = cell.node;
    const device = deviceOf(cell);
    if (status.state !== 'READY') return sentence(`NODE_${nodeState(status)}`);
    if (device?.health === 'UNHEALTHY') return 'Unhealthy';
    if (quarantineOf(cell.node, device)) return 'Quarantined';
    if (status.cordon) return status.cordon.drain ? 'Draining' : 'Cordoned';
    return status.conditions || status.oversubscribed ? 'Node warning' : 'Healthy';
  }

  /** Decides as `NodeDevices` of the scheduler does. Of other tenants, only counts per node are known. */
  availability(cell) {
    const { node } = cell;
    if (node.status.state !== 'READY') return 'Out of service';
    if (this.holders(cell).length) return 'Allocated';
    if (this.#tenant) {
      const foreign = this.#foreign.get(node.name);
      if (!foreign) return 'Not known yet';
      if (foreign.allocations > 0 && !node.devices.length) return 'Other tenants';
      if (foreign.allocations > 0 && foreign.devices > 0 && !quarantineOf(node, deviceOf(cell))) {
        return foreign.free > 0 ? 'Partly other tenants' : 'Other tenants';
      }
    }
    const health = this.health(cell);
    if (health !== 'Healthy' && health !== 'Node warning') return 'Out of service';
    const nominated = this.store.allocationsOn(node.name).some((each) => !occupies(each) && shareOf(each, deviceOf(cell)?.ordinal));
    const unused = node.devices.length ? 'Free' : 'Idle CPU-only node';
    return this.withheld(node)?.label ?? (nominated ? 'Reserved' : unused);
  }

  /** @returns {{label: string, reason?: string} | undefined} why the leader counts none of the node's devices as free */
  withheld(node) {
    return WITHHELD[this.#topology.withheld(node)];
  }

  /** @returns {number | undefined} the free devices of a node that is shared with other tenants */
  freeBesideOthers(node) {
    const foreign = this.#foreign.get(node.name);
    return foreign?.devices > 0 ? foreign.free : undefined;
  }

  /** @param {Cell} cell @returns {number | undefined} degrees Celsius */
  temperature(cell) {
    return this.#reading(cell)?.celsius;
  }

  /** @param {Cell} cell @returns {number | undefined} the fraction of time in which the device worked */
  use(cell) {
    return this.#reading(cell)?.use;
  }

  #reading(cell) {
    const readings = cell.node.status.state === 'READY' ? this.#readings.get(cell.node.name) : undefined;
    return cell.device === undefined ? readings?.node : readings?.devices[deviceOf(cell).ordinal];
  }

  async loadTelemetry(signal) {
    const readings = new Map();
    for await (const page of pages('telemetry', { brief: true }, signal)) {
      for (const { node, last = {} } of page.nodes) {
        const devices = [];
        for (const { ordinal, temperatureCelsius, useMilli = 0, useUnknown } of last.devices ?? []) {
          devices[ordinal] = { celsius: temperatureCelsius, use: useUnknown ? undefined : useMilli / 1000 };
        }
        readings.set(node, { node: { celsius: last.temperatureCelsius }, devices });
      }
    }
    this.#readings = readings;
  }

  /** Subtracts the tenant's own allocations from each node's usage. */
  async loadOtherTenants(signal) {
    for await (const page of pages('nodes', { withoutHardware: true }, signal)) {
      for (const { name, usage } of page.nodes) {
        const node = this.store.nodes.get(name);
        if (!node) continue;
        const own = this.store.allocationsOn(name).filter((each) => each.epoch <= page.revision && occupies(each));
        const remaining = sum(node.devices, (device) =>
          quarantineOf(node, device) ? 0 : 1000 - sum(own, (allocation) => shareOf(allocation, device.ordinal)));
        this.#foreign.set(name, {
          allocations: usage.allocations - own.length,
          // The free count is rounded down, so a fraction counts as held.
          devices: remaining / 1000 - usage.devicesFree,
          free: usage.devicesFree,
        });
      }
    }
  }
}
