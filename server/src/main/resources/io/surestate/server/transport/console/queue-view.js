import { get } from './api.js';
import { age, errorBox, jobLink, link, note, section, toolbar, update } from './dom.js';
import { reservationTable } from './domains.js';
import { count, duration, plural } from './format.js';
import { millis } from './quantity.js';
import { requested } from './resources.js';
import { keyed, numeric, Table } from './table.js';
import { poll } from './timers.js';
import { entriesOf, expectedStart, QUEUE_ENTRIES_MAX, shortReason } from './waiting.js';

const POLL_MS = 3_000;

/** @param {import('./store.js').Store} store */
export function queueColumns(store) {
  const created = (entry) => store.jobs.get(entry.uid)?.created;
  return {
    '#': numeric((entry) => entry.position),
    'Name': jobLink,
    'Tenant': (entry) => entry.tenant,
    'Owner': (entry) => store.jobs.get(entry.uid)?.principal,
    'Priority': numeric((entry) => entry.priority),
    'Devices': numeric((entry) => (store.jobs.has(entry.uid) ? requested(store.jobs.get(entry.uid)).devices : undefined)),
    'Time limit': numeric((entry) => entry.timeLimit && millis(entry.timeLimit), duration),
    'Age': { key: (entry) => -Date.parse(created(entry)), cell: (entry) => age(created(entry)), className: 'number' },
    'Expected start': keyed((entry) => Date.parse(entry.expectedStart), expectedStart),
    'Reason': (entry) => shortReason(entry.reason),
    'Details': ({ uid, tenant }) => link('Explain', 'job', { job: uid, tenant }),
  };
}

/** @param {import('./main.js').Context} context */
export function queueView({ store, signal }) {
  const errors = errorBox();
  const summary = note('Loading…');
  const table = new Table(queueColumns(store), 'No job is queued.');
  const reservations = reservationTable();
  poll(POLL_MS, signal, errors, async () => {
    const queue = await get('queue', { limit: QUEUE_ENTRIES_MAX, allowPartial: true }, signal);
    const jobs = entriesOf(queue);
    const waiting = queue.pendingJobs + (queue.pendingRegionJobs ?? 0);
    table.show(jobs);
    update(summary, plural(waiting, 'job'), jobs.length < waiting && `; the first ${count(jobs.length)} are shown`,
      queue.forecastAge && `; as of ${queue.forecastAge} ago`);
    reservations.show((await get('reservations', {}, signal)).reservations);
  });
  return [
    toolbar('Queue', summary), errors, table.element,
    note('Expected starts assume predicted run times and no new jobs. Jobs that are held or wait for other jobs are not queued; ',
      link('see all waiting jobs', 'jobs', { show: 'waiting' }), '.'),
    section('Reservations', reservations.element),
  ];
}
