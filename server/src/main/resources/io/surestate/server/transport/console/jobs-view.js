import { get, list, path } from './api.js';
import {
  badge, choice, errorBox, h, jobLink, labelled, note, remember, spacer, Table, time, toolbar, update,
} from './dom.js';
import { plural, count } from './format.js';
import { requested, taskCount } from './resources.js';
import { poll } from './timers.js';

const POLL_MS = 2_000;
const FINISHED_PAGES_MAX = 2;
export const FINISHED = { includeFinished: true, phases: 'succeeded,failed,cancelled' };

const waits = (job) => job.status.phase === 'PENDING' || job.status.phase === 'NOMINATED';

/** @param {import('./main.js').Context} context */
export function jobsView({ store, anonymous, params, signal }) {
  const errors = errorBox();
  const summary = note();
  const scope = choice('show', { active: 'Active', waiting: 'Waiting', finished: 'Finished' }, restart);
  const filter = h('input', { id: 'filter', type: 'search', placeholder: 'Name or tenant', value: params.filter ?? '' });
  let reasons = new Map();
  let finished;
  let polls = new AbortController();
  const table = new Table({
    Name: jobLink,
    Tenant: (job) => job.tenant,
    ...(!anonymous && { Owner: (job) => job.principal }),
    Phase: (job) => badge(job.status.phase),
    Tasks: (job) => count(taskCount(job)),
    Devices: (job) => count(requested(job).devices),
    Submitted: (job) => time(job.created),
    Reason: (job) => (waits(job) && reasons.get(job.uid)) || job.status.reason,
  }, 'No jobs match. “Show” switches between active and finished jobs.');

  function refresh() {
    const past = scope.value === 'finished';
    table.element.style.visibility = past && !finished ? 'hidden' : '';
    if (past ? !finished : !store.loaded) return update(summary, 'Loading…');
    const text = filter.value.trim().toLowerCase();
    const jobs = (past ? finished.items : [...store.jobs.values()].reverse())
      .filter((job) => (scope.value !== 'waiting' || waits(job)) && `${job.tenant}/${job.name}`.includes(text));
    table.show(jobs);
    update(summary, plural(jobs.length, 'job'), past
      ? finished.truncated && ` among the newest ${count(finished.items.length)}`
      : `, ${count(jobs.filter(waits).length)} waiting`);
  }

  /** The scheduler's reasons are not in the watch, so they are fetched for the rows on screen. */
  async function loadReasons() {
    const next = new Map();
    for (const { uid, tenant } of table.visible.filter(waits)) {
      next.set(uid, (await get(path`jobs/${uid}`, { tenant }, signal)).pendingReason);
    }
    reasons = next;
  }

  function restart() {
    polls.abort();
    polls = new AbortController();
    refresh();
    poll(POLL_MS, AbortSignal.any([signal, polls.signal]), errors, async () => {
      if (scope.value === 'finished') finished = await list('jobs', 'jobs', FINISHED, signal, FINISHED_PAGES_MAX);
      else await loadReasons();
      refresh();
    });
  }

  filter.oninput = () => {
    remember({ filter: filter.value });
    refresh();
  };
  store.subscribe(signal, refresh);
  restart();
  return [
    toolbar('Jobs', summary, spacer(), labelled('Show', scope), labelled('Filter', filter)),
    errors,
    table.element,
  ];
}
