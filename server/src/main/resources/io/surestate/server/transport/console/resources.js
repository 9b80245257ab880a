// Amounts of devices and CPU cores.
import { sum } from './format.js';
import { quantity } from './quantity.js';

/** @typedef {{devices: number, cores: number}} Amounts */

const tasksOf = (group) => group.targetCount ?? group.count;

/** A nomination waits for what another allocation still holds. */
export const occupies = (allocation) => allocation.state !== 'NOMINATED';

export const taskCount = (job) => sum(job.groups, tasksOf);

/** Requests by compute units name no number of devices and count as none. @returns {Amounts & {memory: number}} */
export function requested(job) {
  const total = (amount) => sum(job.groups, (group) => tasksOf(group) * amount(group.resources ?? {}));
  return {
    devices: total(({ devices }) => sum(devices, ({ count = 0, share = 1 }) => count * quantity(share))),
    cores: total(({ cpu = 0 }) => quantity(cpu)),
    memory: total(({ memory = 0 }) => quantity(memory)),
  };
}

/** What a node has and what is allocated of it, in devices, cores and bytes. */
export function capacity({ usage }) {
  const of = (total, free) => ({ total, allocated: total - free });
  return {
    allocations: usage.allocations,
    devices: { total: usage.devicesTotal, allocated: usage.devicesAllocated ?? 0 },
    cores: of(quantity(usage.cpuTotal), quantity(usage.cpuFree)),
    memory: of(quantity(usage.memoryTotal), quantity(usage.memoryFree)),
  };
}

/** The mean of the readings that tell a device's use, as a fraction. @returns {number | undefined} */
export function meanUse(readings = []) {
  const known = readings.filter((device) => !device.useUnknown);
  return known.length ? sum(known, (device) => device.useMilli ?? 0) / known.length / 1000 : undefined;
}

/** @returns {Amounts} */
export function claimed({ claim = {} }) {
  const total = (shares) => sum(shares, (share) => share.milli) / 1000;
  return { devices: total(claim.devices), cores: total(claim.cores) };
}
