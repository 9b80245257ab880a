import { may } from './actions.js';
import { get, list } from './api.js';
import {
  age, badge, choice, errorBox, h, jobLink, labelled, note, remember, spacer, toolbar, update,
} from './dom.js';
import { plural, count } from './format.js';
import { requested, taskCount } from './resources.js';
import { keyed, numeric, Table } from './table.js';
import { poll } from './timers.js';
import { entriesOf, QUEUE_ENTRIES_MAX, reasonOf, shortReason, waits } from './waiting.js';

const POLL_MS = 2_000;
const FINISHED_PAGES_MAX = 2;
export const FINISHED = { includeFinished: true, summary: true, phases: 'succeeded,failed,cancelled' };

/** @param {import('./main.js').Context} context */
export function jobsView(context) {
  const { store, params, signal } = context;
  const errors = errorBox();
  const summary = note();
  const scope = choice('show', { active: 'Active', waiting: 'Waiting', finished: 'Finished' }, restart);
  const filter = h('input', { id: 'filter', type: 'search', placeholder: 'Name, tenant or owner', value: params.filter ?? '' });
  let queue = new Map();
  let finished;
  let polls = new AbortController();
  const reason = (job) => reasonOf(job, queue.get(job.uid));
  const table = new Table({
    Name: keyed((job) => job.name, jobLink),
    Tenant: keyed((job) => job.tenant, (job) => job.tenant),
    Owner: keyed((job) => job.principal, (job) => job.principal),
    Phase: keyed((job) => job.status.phase, (job) => badge(job.status.phase)),
    Tasks: numeric(taskCount),
    Devices: numeric((job) => requested(job).devices),
    Age: { key: (job) => -Date.parse(job.created), cell: (job) => age(job.created), className: 'number' },
    Reason: keyed(reason, (job) => shortReason(reason(job))),
  }, 'No jobs match. “Show” switches between active and finished jobs.');

  function refresh() {
    const past = scope.value === 'finished';
    table.element.style.visibility = past && !finished ? 'hidden' : '';
    if (past ? !finished : !store.loaded) return update(summary, 'Loading…');
    const text = filter.value.trim().toLowerCase();
    const matches = (job) => `${job.tenant}/${job.name} ${job.principal ?? ''}`.toLowerCase().includes(text);
    const jobs = (past ? finished.items : [...store.jobs.values()].reverse())
      .filter((job) => (scope.value !== 'waiting' || waits(job)) && matches(job));
    table.show(jobs);
    update(summary, plural(jobs.length, 'job'), past
      ? finished.truncated && ` among the newest ${count(finished.items.length)}`
      : `, ${count(jobs.filter(waits).length)} waiting`);
  }

  /** The scheduler's reasons are not in the watch. */
  async function loadReasons() {
    if (!store.jobs.values().some(waits)) return;
    const jobs = entriesOf(await get('queue', { limit: QUEUE_ENTRIES_MAX, allowPartial: true }, signal));
    queue = new Map(jobs.map((entry) => [entry.uid, entry]));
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
    toolbar('Jobs', summary, spacer(), labelled('Show', scope), labelled('Filter', filter),
      may(context, 'submit') && h('a', { className: 'button primary', href: '#submit' }, 'Submit a job')),
    errors,
    table.element,
  ];
}
