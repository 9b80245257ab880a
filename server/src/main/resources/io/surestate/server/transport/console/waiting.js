// Why jobs wait, and when they are expected to start.
import { age, h } from './dom.js';
import { duration, headline, printable, sentence, withLocalTimes } from './format.js';
import { millis } from './quantity.js';
import { pace } from './timers.js';

export const QUEUE_ENTRIES_MAX = 500;
const QUEUED_PER_SECOND = 25;
/** The other wait codes read well as they are. */
const WAITS = {
  ARRAY_LIMIT: 'A place among the elements that its array lets run',
  DEPENDENCY: 'Other jobs',
  INFEASIBLE: 'Hardware that the cluster lacks',
  PRIORITY: 'Jobs ahead of it',
};

/** The leader forecasts the whole queue for each answer, so a long queue is read less often. @param {object} [reply] is the last one */
export const queueInterval = (reply) => pace(reply?.pendingJobs ?? 0, QUEUED_PER_SECOND);

/** An array waits while some of its elements have no job yet. */
export const waits = ({ status: { phase, array } }) => phase === 'PENDING' || phase === 'NOMINATED' || (phase === 'RUNNING' && !!array?.queued);

/** @param {object} [entry] of the queue, which has a full reason for the first jobs that wait for resources */
export function reasonOf(job, entry) {
  const { status, waitReason: { code, subject } = {} } = job;
  if (status.routing?.dispatchId) return `In region ${status.routing.region}`;
  if (!waits(job)) return status.reason;
  return entry?.reason ?? status.schedulerReason ?? (code && [WAITS[code] ?? sentence(code), subject].filter(Boolean).join(': '));
}

/** The entries of the queue, and after them the nominated jobs and those that wait for or in other regions. */
export const entriesOf = ({ jobs, nominatedJobs = [], regionJobs = [] }) => [...jobs, ...nominatedJobs, ...regionJobs];

/** Shows the first clauses of a reason. The whole of it is the tooltip. */
export function shortReason(reason) {
  const local = withLocalTimes(reason);
  return local && h('span', { className: 'reason', title: printable(local) }, headline(local));
}

/** Says how old the forecast behind a reply is, unless it is fresh. */
export const forecastAge = (reply) => millis(reply.forecastAge) >= 1_000 && `${duration(millis(reply.forecastAge))} ago`;

/** @param {{expectedStart?: string, startBasis?: string}} entry */
export function expectedStart({ expectedStart: start, startBasis }) {
  if (startBasis === 'NOW') return 'Now';
  if (!start) return 'Unknown';
  return Date.parse(start) <= Date.now() ? 'Soon' : [age(start), { EXTRAPOLATED: ' (roughly)', EARLIEST: ' or later' }[startBasis]];
}
