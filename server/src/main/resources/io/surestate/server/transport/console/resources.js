// Amounts of devices and CPU cores.
import { sum } from './format.js';

/** @typedef {{devices: number, cores: number}} Amounts */

/** Reads 2, "0.5" or "500m". */
const quantity = (value) => parseFloat(value) / (String(value).endsWith('m') ? 1000 : 1);
const tasksOf = (group) => group.targetCount ?? group.count;

export const taskCount = (job) => sum(job.groups, tasksOf);

/** Requests by compute units name no number of devices and count as none. @returns {Amounts} */
export function requested(job) {
  const total = (amount) => sum(job.groups, (group) => tasksOf(group) * amount(group.resources ?? {}));
  return {
    devices: total(({ devices }) => sum(devices, ({ count = 0, share = 1 }) => count * quantity(share))),
    cores: total(({ cpu = 0 }) => quantity(cpu)),
  };
}

/** @returns {Amounts} */
export function claimed({ claim = {} }) {
  const total = (shares) => sum(shares, (share) => share.milli) / 1000;
  return { devices: total(claim.devices), cores: total(claim.cores) };
}
