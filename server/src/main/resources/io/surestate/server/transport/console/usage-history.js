// Reconstructs what each tenant held over time. Servers keep no time series, only jobs and allocations.
import { list } from './api.js';
import { count, plural } from './format.js';
import { FINISHED } from './jobs-view.js';
import { claimed, requested } from './resources.js';

/** @typedef {import('./resources.js').Amounts & {tenant: string, from: number, to: number}} Interval */

/** The ledger takes one request per job; the use of further jobs is estimated. */
const LEDGER_JOBS_MAX = 200;
const PAGES_MAX = 20;

/** @returns {Interval} */
export function intervalOf(allocation) {
  const to = allocation.state === 'RELEASED' ? Date.parse(allocation.changed) : Infinity;
  return { tenant: allocation.tenant, from: Date.parse(allocation.created), to, ...claimed(allocation) };
}

/** @returns {Promise<{intervals: Map<string, Interval>, caveats: string[]}>} what has ended, by allocation id */
export async function loadHistory(store, since, signal, ledgerJobs = LEDGER_JOBS_MAX) {
  const intervals = new Map();
  const readLedger = async (query, maxPages) => {
    const { items, truncated } = await list('history', 'changes', { ...query, brief: true, pageSize: 2_000 }, signal, maxPages);
    items.filter(({ state }) => state === 'RELEASED').forEach((change) => intervals.set(change.id, intervalOf(change)));
    return truncated;
  };

  const active = new Map(store.jobs);
  const finished = await list('jobs', 'jobs', { ...FINISHED, startMillis: Math.max(0, Math.floor(since)) }, signal, PAGES_MAX);
  const placed = new Set([...store.allocations.values()].map(({ task }) => task?.jobUid));
  const jobs = [
    ...[...active.values()].filter(({ status }) => status.attempt > 1),
    ...finished.items.filter(({ uid, status }) => Date.parse(status.finished) >= since && !active.has(uid)),
    ...[...active.values()].filter(({ uid, status }) => status.attempt === 1 && placed.has(uid)),
  ];
  for (const job of jobs.slice(0, ledgerJobs)) await readLedger({ jobUid: job.uid });
  const unread = jobs.slice(ledgerJobs);
  const estimated = unread.filter(({ status }) => status.started && status.finished);
  for (const job of estimated) {
    const [from, to] = [job.status.started, job.status.finished].map(Date.parse);
    intervals.set(`job ${job.uid}`, { tenant: job.tenant, from, to, ...requested(job) });
  }
  const partial = unread.filter(({ status }) => !status.finished);
  const namedTruncated = await readLedger({ withoutJob: true }, PAGES_MAX);

  const caveats = [
    estimated.length && `Estimated as request × time from first start to end: ${plural(estimated.length, 'job')}.`,
    partial.length && `Earlier releases are missing for ${plural(partial.length, 'active job')}.`,
    finished.truncated && `Only the newest ${count(finished.items.length)} finished jobs are included.`,
    namedTruncated && 'Released allocations without a job may be missing.',
  ];
  return { intervals, caveats: caveats.filter(Boolean) };
}

/**
 * The time-weighted mean of a resource in each of equal steps.
 * @param {Interval[]} intervals @param {'devices' | 'cores'} resource
 */
export function means(intervals, resource, start, end, steps) {
  const values = new Array(steps).fill(0);
  const position = (time) => Math.min(steps, Math.max(0, ((time - start) / (end - start)) * steps));
  for (const interval of intervals) {
    const [from, to] = [position(interval.from), position(interval.to)];
    for (let step = Math.floor(from); step < to && from < to; step++) {
      values[step] += interval[resource] * (Math.min(to, step + 1) - Math.max(from, step));
    }
  }
  return values;
}
