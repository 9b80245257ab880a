// What lists show of each job, as `squeue` does.
import { age, badge, clipped, h, jobLink, note, tenantLink } from './dom.js';
import { count, duration, plural } from './format.js';
import { isDown } from './node-health.js';
import { millis } from './quantity.js';
import { requested, taskCount } from './resources.js';
import { numeric } from './table.js';
import { waits } from './waiting.js';

const ORDINAL_FACTOR = 100_000_000_001n;

/** Converts a uid as `JobNumbers` of the API does. */
function numberOf(uid) {
  const [index, ordinal] = uid.split('-').map((hex) => BigInt(`0x${hex}`));
  return String(index + ORDINAL_FACTOR * ordinal);
}

/** Returns a uid by which the server finds the job with this number, even if another job has the number as its name. */
export function uidOf(number) {
  const hex = (value, digits) => value.toString(16).padStart(digits, '0');
  return `${hex(BigInt(number) % ORDINAL_FACTOR, 16)}-${hex(BigInt(number) / ORDINAL_FACTOR, 6)}`;
}

export const slurmName = ({ annotations }) => annotations?.['slurm/job-name'];

/** Returns the id that Slurm's commands show. That of an array names its elements that have no job yet. */
export function slurmId({ uid, element, status }) {
  if (element) return `${numberOf(element.arrayUid)}_${element.index ?? 0}`;
  return status?.array?.queued ? `${numberOf(uid)}_[${status.array.queued}]` : numberOf(uid);
}

/** Without authentication, the owner of a job of `sbatch` is the account that called it. */
export const ownerOf = ({ principal, annotations }) => (principal === 'anonymous' && annotations?.['slurm/user']) || principal;

/** Counts the elements of an array that have or had a job. */
export function describeArray({ active, succeeded, failed, cancelled }) {
  return Object.entries({ active, succeeded, failed, cancelled }).filter(([, number]) => number).map(([state, number]) => `${count(number)} ${state}`).join(', ');
}

/** The row of an array stands for its waiting elements while it has any. */
function phaseOf(job) {
  const { phase, array } = job.status;
  return [badge(array && waits(job) ? 'PENDING' : phase), job.nodeState && h('div', {}, badge(`NODE_${job.nodeState}`))];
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
  'Name': { key: (job) => job.name, cell: (job) => [jobLink(job), slurmName(job) && note(clipped(slurmName(job)))], className: 'job-name' },
  'Tenant': (job) => tenantLink(job.tenant),
  'Owner': ownerOf,
  'Class': (job) => job.class,
  'Phase': phaseOf,
  'Time': numeric((job) => runMillis(job), duration),
  'Limit': numeric((job) => job.timeLimit && millis(job.timeLimit), duration),
  'Tasks': numeric(taskCount),
  'Devices': numeric((job) => requested(job).devices),
  'Age': { key: (job) => -Date.parse(job.created), cell: (job) => age(job.created), className: 'number' },
};
