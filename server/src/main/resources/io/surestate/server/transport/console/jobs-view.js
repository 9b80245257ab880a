import { may } from './actions.js';
import { get, list } from './api.js';
import { choice, clipped, errorBox, h, labelled, note, remember, spacer, toolbar, update } from './dom.js';
import { count, hostRanges, plural } from './format.js';
import { JOB_COLUMNS, phaseOn, slurmId } from './job-columns.js';
import { occupies } from './resources.js';
import { keyed, numeric, Table } from './table.js';
import { pace, poll } from './timers.js';
import { entriesOf, QUEUE_ENTRIES_MAX, queueInterval, reasonOf, shortReason, waits } from './waiting.js';

const DOMAINS_MAX = 3;
const FINISHED_PER_SECOND = 20;
const FINISHED_PAGES_MAX = 2;
export const FINISHED = { includeFinished: true, summary: true, phases: 'succeeded,failed,cancelled' };

/** @param {import('./main.js').Context} context */
export function jobsView(context) {
  const { store, topology, params, signal } = context;
  const [errors, topologyErrors] = [errorBox(), errorBox()];
  const summary = note();
  const scope = choice('show', { active: 'Active', waiting: 'Waiting', finished: 'Finished' }, restart);
  const filter = h('input', { id: 'filter', type: 'search', placeholder: 'Id, name, user or rack', value: params.filter ?? '' });
  let reply;
  let queue = new Map();
  let finished;
  let polls = new AbortController();
  const reason = (job) => reasonOf(job, queue.get(job.uid));
  let nodesByJob = new Map();
  const nodesOf = (job) => nodesByJob.get(job.uid) ?? [];
  const domainsOf = (job) => [...new Set(nodesOf(job).map((name) => store.nodes.get(name)?.domain))].filter(Boolean);
  const { Age, ...columns } = JOB_COLUMNS;
  const table = new Table({
    ...columns,
    'Phase': keyed((job) => job.status.phase, (job) => phaseOn(store, job.status.phase, nodesOf(job))),
    'Nodes': numeric((job) => nodesOf(job).length || undefined),
    Age,
    'Place or reason': keyed((job) => nodesOf(job)[0] ?? reason(job),
      (job) => [describePlace(topology, domainsOf(job), nodesOf(job)), shortReason(reason(job))]),
  }, 'No jobs match. “Show” switches between active and finished jobs.');

  function refresh() {
    const past = scope.value === 'finished';
    table.element.style.visibility = past && !finished ? 'hidden' : '';
    if (past ? !finished : !store.loaded) return update(summary, 'Loading…');
    const text = filter.value.trim().toLowerCase();
    const matches = (job) => !text || [slurmId(job), `${job.tenant}/${job.name}`, job.principal, ...domainsOf(job).map((path) => topology.nameOf(path))]
      .join(' ').toLowerCase().includes(text);
    nodesByJob = nodesOfJobs(store);
    const jobs = (past ? finished.items : [...store.jobs.values()].reverse())
      .filter((job) => (scope.value !== 'waiting' || waits(job)) && matches(job));
    table.show(jobs);
    update(summary, plural(jobs.length, 'job'), past
      ? finished.truncated && ` among the newest ${count(finished.items.length)}`
      : `, ${count(jobs.filter(waits).length)} waiting`);
  }

  /** The scheduler's reasons are not in the watch. */
  async function loadReasons() {
    reply = store.jobs.values().some(waits) ? await get('queue', { limit: QUEUE_ENTRIES_MAX, allowPartial: true }, signal) : { jobs: [] };
    queue = new Map(entriesOf(reply).map((entry) => [entry.uid, entry]));
  }

  function restart() {
    polls.abort();
    polls = new AbortController();
    refresh();
    const interval = () => (scope.value === 'finished' ? pace(finished?.items.length ?? 0, FINISHED_PER_SECOND) : queueInterval(reply));
    poll(interval, AbortSignal.any([signal, polls.signal]), errors, async () => {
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
  topology.follow('names', signal, topologyErrors, refresh);
  restart();
  return [
    toolbar('Jobs', summary, spacer(), labelled('Show', scope), labelled('Filter', filter),
      may(context, 'submit') && h('a', { className: 'button primary', href: '#submit' }, 'Submit a job')),
    errors,
    topologyErrors,
    table.element,
  ];
}

/** Maps the uid of each job to the names of the nodes that it holds. */
function nodesOfJobs(store) {
  const byJob = Map.groupBy(store.allocations.values().filter(occupies), ({ task }) => task?.jobUid);
  return new Map([...byJob].map(([uid, own]) => [uid, [...new Set(own.map(({ node }) => node))]]));
}

function describePlace(topology, domains, nodes) {
  const more = domains.length - DOMAINS_MAX;
  return nodes.length > 0 && [
    h('div', {}, domains.slice(0, DOMAINS_MAX).map((path, i) => [i > 0 && ', ', topology.link(path)]), more > 0 && ` and ${count(more)} more`),
    note(clipped(hostRanges(nodes))),
  ];
}
