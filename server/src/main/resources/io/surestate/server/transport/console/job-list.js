// A table of the jobs that the server finds for a query of `GET /v1/jobs`.
import { get, pages } from './api.js';
import { clipped, errorBox, h, loading, note, someOf, stack, update } from './dom.js';
import { count, hostRanges, plural } from './format.js';
import { describeArray, JOB_COLUMNS } from './job-columns.js';
import { occupies } from './resources.js';
import { numeric, pick, Table } from './table.js';
import { pace, poll } from './timers.js';
import { entriesOf, QUEUE_ENTRIES_MAX, queueInterval, reasonOf, shortReason, waits } from './waiting.js';

const FIRST_JOBS = 100;
const MORE_JOBS = 400;
const JOBS_PER_SECOND = 30;
const DOMAINS_MAX = 3;
const ALL_COLUMNS = ['Job id', 'Name', 'Tenant', 'Owner', 'Class', 'Phase', 'Time', 'Limit', 'Tasks', 'Devices', 'Nodes', 'Age', 'Place or reason'];

/** Reads the first jobs of a list. A page of a long history can be short, or empty. @returns {Promise<{jobs: object[], more: boolean}>} */
export async function firstJobs(query, wanted, signal) {
  const jobs = [];
  for await (const page of pages('jobs', { ...query, summary: true, pageSize: Math.min(wanted + 1, MORE_JOBS) }, signal)) {
    jobs.push(...page.jobs);
    if (jobs.length > wanted) return { jobs: jobs.slice(0, wanted), more: true };
  }
  return { jobs, more: false };
}

export class JobList {
  #context;
  #table;
  #errors = errorBox();
  #summary = h('div', { className: 'toolbar total' });
  #polls = new AbortController();
  #query;
  #found;
  #queue = new Map();
  #nodes = new Map();

  /**
   * @param {import('./main.js').Context} context
   * @param {string} empty is shown without jobs
   * @param {string[]} [names] are those of its columns
   * @param {object} [own] has further columns
   */
  constructor(context, empty, names = ALL_COLUMNS, own = {}) {
    this.#context = context;
    this.#table = new Table({
      ...pick({
        ...JOB_COLUMNS,
        'Nodes': numeric((job) => this.#nodes.get(job.uid)?.length),
        'Place or reason': { cell: (job) => this.#placeOrReason(job), className: 'place' },
      }, ...names),
      ...own,
    }, empty);
    this.element = stack(this.#errors, this.#summary, this.#table.element);
    context.store.subscribe(context.signal, () => this.#render());
  }

  /**
   * Shows the jobs of a query from now on.
   * @param {object} query
   * @param {(signal: AbortSignal) => Promise<object[]>} [further] gives more queries, whose jobs come first
   */
  follow(query, further = async () => []) {
    if (JSON.stringify(query) === this.#query) return;
    this.#query = JSON.stringify(query);
    this.#found = undefined;
    this.#table.element.hidden = true;
    update(this.#summary, loading());
    this.#poll(query, further, FIRST_JOBS);
  }

  #poll(query, further, wanted) {
    this.#polls.abort();
    this.#polls = new AbortController();
    const signal = AbortSignal.any([this.#context.signal, this.#polls.signal]);
    let queue;
    let queueRead = 0;
    poll(() => pace(this.#found?.length ?? 0, JOBS_PER_SECOND), signal, this.#errors, async () => {
      const lists = await Promise.all([...await further(signal), query].map((each) => firstJobs({ ...each, includeWaitReasons: true }, wanted, signal)));
      const jobs = [...new Map(lists.flatMap((list) => list.jobs).map((job) => [job.uid, job])).values()];
      this.#found = jobs;
      this.#table.element.hidden = false;
      update(this.#summary, lists.some((list) => list.more)
        ? [note(`The first ${plural(this.#found.length, 'job')}. Only these are sorted.`),
          h('button', { value: `${wanted} ${this.#query}`, onclick: () => this.#poll(query, further, wanted + MORE_JOBS) }, `Load ${count(MORE_JOBS)} more`)]
        : jobs.length > 0 && note(plural(this.#found.length, 'job')));
      this.#render();
      if (!jobs.some(waits) || Date.now() < queueRead + queueInterval(queue)) return;
      queueRead = Date.now();
      queue = await get('queue', { limit: QUEUE_ENTRIES_MAX, allowPartial: true }, signal);
      this.#queue = new Map(entriesOf(queue).map((entry) => [entry.uid, entry]));
      this.#render();
    });
  }

  #render() {
    if (!this.#found) return;
    const listed = new Set(this.#found.map(({ uid }) => uid));
    const held = this.#context.store.allocations.values().filter((each) => listed.has(each.task?.jobUid) && occupies(each));
    this.#nodes = new Map([...Map.groupBy(held, ({ task }) => task.jobUid)].map(([uid, own]) => [uid, [...new Set(own.map(({ node }) => node))]]));
    this.#table.show(this.#found);
  }

  #placeOrReason(job) {
    const { store, topology } = this.#context;
    const nodes = this.#nodes.get(job.uid) ?? [];
    const domains = [...new Set(nodes.map((name) => store.nodes.get(name)?.domain))].filter(Boolean);
    const { array } = job.status;
    return [
      nodes.length > 0 && [h('div', {}, someOf(domains.map((path) => topology.link(path)), DOMAINS_MAX)), note(clipped(hostRanges(nodes)))],
      shortReason(reasonOf(job, this.#queue.get(job.uid))),
      array && note(describeArray(array), array.unsuccessful && `; unsuccessful: ${array.unsuccessful}`),
    ];
  }
}
