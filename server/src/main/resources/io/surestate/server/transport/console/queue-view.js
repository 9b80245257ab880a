import { get } from './api.js';
import { age, errorBox, jobLink, link, loading, note, section, tenantLink, toolbar, update } from './dom.js';

import { count, duration, plural, withLocalTimes } from './format.js';
import { slurmId } from './job-columns.js';
import { millis } from './quantity.js';
import { reservationTable } from './reservations.js';
import { requested, taskCount } from './resources.js';
import { keyed, numeric, Table } from './table.js';
import { poll } from './timers.js';
import { entriesOf, expectedStart, forecastAge, QUEUE_ENTRIES_MAX, queueInterval } from './waiting.js';

/** @param {import('./store.js').Store} store */
export function queueColumns(store) {
  const created = (entry) => store.jobs.get(entry.uid)?.created;
  return {
    '#': numeric((entry) => entry.position),
    'Job id': { cell: (entry) => slurmId(store.jobs.get(entry.uid) ?? entry), className: 'id' },
    'Name': { cell: jobLink, className: 'job-name' },
    'Tenant': (entry) => tenantLink(entry.tenant),
    'Owner': (entry) => store.jobs.get(entry.uid)?.principal,
    'Class': (entry) => store.jobs.get(entry.uid)?.class,
    'Priority': numeric((entry) => entry.priority),
    'Tasks': numeric((entry) => (store.jobs.has(entry.uid) ? taskCount(store.jobs.get(entry.uid)) : undefined)),
    'Devices': numeric((entry) => (store.jobs.has(entry.uid) ? requested(store.jobs.get(entry.uid)).devices : undefined)),
    'Time limit': numeric((entry) => entry.timeLimit && millis(entry.timeLimit), duration),
    'Age': { key: (entry) => -Date.parse(created(entry)), cell: (entry) => age(created(entry)), className: 'number' },
    'Expected start': keyed((entry) => Date.parse(entry.expectedStart), expectedStart),
    'Details': ({ uid, tenant }) => link('Explain', 'job', { job: uid, tenant }),
  };
}

/** @param {import('./main.js').Context} context */
export function queueView(context) {
  const { store, signal } = context;
  const errors = errorBox();
  const summary = loading();
  const table = new Table(queueColumns(store), 'No job is queued.', (entry) => withLocalTimes(entry.reason));
  const reservations = reservationTable(context, 'There are no reservations.', loadReservations);
  let queue;

  async function loadReservations() {
    reservations.show((await get('reservations', {}, signal)).reservations);
  }

  store.subscribe(signal, () => queue && table.show(entriesOf(queue)));
  poll(() => queueInterval(queue), signal, errors, async () => {
    queue = await get('queue', { limit: QUEUE_ENTRIES_MAX, allowPartial: true }, signal);
    const jobs = entriesOf(queue);
    const waiting = queue.pendingJobs + (queue.pendingNominatedJobs ?? 0) + (queue.pendingRegionJobs ?? 0);
    table.show(jobs);
    update(summary, plural(waiting, 'job'), jobs.length < waiting && `; the first ${count(jobs.length)} are shown`,
      forecastAge(queue) && `; as of ${forecastAge(queue)}`);
    await loadReservations();
  });
  return [
    toolbar('Queue', summary), errors, table.element,
    note('Expected starts assume predicted run times and no new jobs. Jobs that are held or wait for other jobs are not queued; ',
      link('see all waiting jobs', 'jobs', { show: 'waiting' }), '.'),
    section('Reservations', reservations.element),
  ];
}
