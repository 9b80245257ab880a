// Why jobs wait, and when they are expected to start.
import { age, clipped } from './dom.js';
import { headline } from './format.js';

export const QUEUE_ENTRIES_MAX = 500;

export const waits = (job) => job.status.phase === 'PENDING' || job.status.phase === 'NOMINATED';

/** @param {object} [entry] of the queue, which lacks jobs that are held or wait for others */
export function reasonOf({ held, regions, status }, entry) {
  if (status.routing?.dispatchId) return `In region ${status.routing.region}`;
  if (!waits({ status })) return status.reason;
  if (held) return 'Held';
  if (status.neverSatisfied) return 'Its dependencies can no longer be satisfied';
  if (status.waitingFor) return 'Waiting for other jobs';
  if (status.deferred) return 'Waiting for its start time';
  if (status.throttled) return 'Waiting for a place in its array';
  if (regions?.length && !status.array && !status.routing?.region) return entry?.reason ?? 'Waiting for a region that takes it';
  return entry?.reason ?? status.schedulerReason ?? status.reason;
}

/** The entries of the queue, and after them the jobs that wait for or in other regions. */
export const entriesOf = ({ jobs, regionJobs = [] }) => [...jobs, ...regionJobs];

export const shortReason = (reason) => clipped(headline(reason), reason);

/** @param {{expectedStart?: string, startBasis?: string}} entry */
export function expectedStart({ expectedStart: start, startBasis }) {
  if (!start && startBasis !== 'NOW') return 'Unknown';
  if (startBasis === 'NOW' || Date.parse(start) <= Date.now()) return 'Now';
  return [age(start), { EXTRAPOLATED: ' (roughly)', EARLIEST: ' or later' }[startBasis]];
}
