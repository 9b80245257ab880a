// Why jobs wait, and when they are expected to start.
import { age, h } from './dom.js';
import { headline, printable } from './format.js';
import { pace } from './timers.js';

export const QUEUE_ENTRIES_MAX = 500;
const QUEUED_PER_SECOND = 25;

/** The leader forecasts the whole queue for each answer, so a long queue is read less often. @param {object} [reply] is the last one */
export const queueInterval = (reply) => pace(reply?.pendingJobs ?? 0, QUEUED_PER_SECOND);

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

/** The entries of the queue, and after them the nominated jobs and those that wait for or in other regions. */
export const entriesOf = ({ jobs, nominatedJobs = [], regionJobs = [] }) => [...jobs, ...nominatedJobs, ...regionJobs];

/** Shows the first clauses of a reason. The whole of it is the tooltip. */
export const shortReason = (reason) => reason && h('span', { className: 'reason', title: printable(reason) }, headline(reason));

/** @param {{expectedStart?: string, startBasis?: string}} entry */
export function expectedStart({ expectedStart: start, startBasis }) {
  if (!start && startBasis !== 'NOW') return 'Unknown';
  if (startBasis === 'NOW' || Date.parse(start) <= Date.now()) return 'Now';
  return [age(start), { EXTRAPOLATED: ' (roughly)', EARLIEST: ' or later' }[startBasis]];
}
