// What lists show of each job, as `squeue` does.
import { age, badge, h, jobLink } from './dom.js';
import { duration, plural } from './format.js';
import { isDown } from './node-health.js';
import { millis } from './quantity.js';
import { requested, taskCount } from './resources.js';
import { keyed, numeric } from './table.js';
import { waits } from './waiting.js';

/** Converts a uid as `JobNumbers` of the API does. */
function numberOf(uid) {
  const [index, ordinal] = uid.split('-').map((hex) => BigInt(`0x${hex}`));
  return String(index + 100_000_000_001n * ordinal);
}

/** Returns the id that Slurm's commands show. That of an array names its elements that have no job yet. */
export function slurmId({ uid, element, status }) {
  if (element) return `${numberOf(element.arrayUid)}_${element.index ?? 0}`;
  return status?.array?.queued ? `${numberOf(uid)}_[${status.array.queued}]` : numberOf(uid);
}

/** Returns for how long the present or the last run has lasted. @returns {number | undefined} */
export function runMillis(job, now = Date.now()) {
  const { started, runStarted, allocated, finished } = job.status;
  if (!started || waits(job)) return undefined;
  const start = Math.max(...[started, runStarted, allocated].filter(Boolean).map(Date.parse));
  return Math.max(0, (finished ? Date.parse(finished) : now) - start);
}

/** A job keeps its phase while it waits for failed nodes, so this adds their number. @param {string[]} nodes are those that it holds */
export function phaseOn(store, phase, nodes) {
  const down = nodes.filter((name) => store.nodes.has(name) && isDown(store.nodes.get(name).status)).length;
  return [badge(phase), down > 0 && h('div', { className: 'badge bad' }, `${plural(down, 'node')} down`)];
}

export const JOB_COLUMNS = {
  'Job id': { key: slurmId, cell: slurmId, className: 'id' },
  'Name': { key: (job) => job.name, cell: jobLink, className: 'job-name' },
  'Tenant': keyed((job) => job.tenant, (job) => job.tenant),
  'Owner': keyed((job) => job.principal, (job) => job.principal),
  'Class': keyed((job) => job.class, (job) => job.class),
  'Phase': (job) => badge(job.status.phase),
  'Time': numeric((job) => runMillis(job), duration),
  'Limit': numeric((job) => job.timeLimit && millis(job.timeLimit), duration),
  'Tasks': numeric(taskCount),
  'Devices': numeric((job) => requested(job).devices),
  'Age': { key: (job) => -Date.parse(job.created), cell: (job) => age(job.created), className: 'number' },
};
