// The jobs that had tasks on nodes when those went down, and what has become of each.
import { capitalized, plural, sentence } from './format.js';
import { JobList } from './job-list.js';
import { isDown } from './node-health.js';
import { waits } from './waiting.js';

/** More names would not fit into the address of a request. */
const NAMES_MAX = 100;

/** Returns the query for the jobs that these nodes have hit, if any of them is down. @param {string} [domain] has all of them */
export function interruptedQuery(nodes, domain) {
  const down = nodes.filter(({ status }) => isDown(status));
  if (!down.length) return undefined;
  return {
    nodes: domain && down.length > NAMES_MAX ? domain : down.slice(0, NAMES_MAX).map(({ name }) => name).join(),
    interrupted: true,
    includeFinished: true,
    startMillis: down.reduce((first, { status }) => Math.min(first, Date.parse(status.suspected ?? status.fenced) || 0), Infinity),
  };
}

export function fateOf(job) {
  const { phase, attempt } = job.status;
  if (job.nodeState) return 'waits for its nodes';
  if (waits(job)) return 'waits to run again';
  if (phase !== 'RUNNING') return sentence(phase).toLowerCase();
  return attempt > 1 ? `runs again, after ${plural(attempt - 1, 'restart')}` : 'runs on without them';
}

/** @param {import('./main.js').Context} context */
export const interruptedList = (context) => new JobList(context, 'No job that you may see had a task there.',
  ['Job id', 'Name', 'Tenant', 'Owner', 'Devices', 'Place or reason'], { 'What became of it': (job) => capitalized(fateOf(job)) });
