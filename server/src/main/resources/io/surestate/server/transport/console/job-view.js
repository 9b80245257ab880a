import { get, list, path } from './api.js';
import { badge, errorBox, facts, h, link, nodeLink, note, panel, Table, time, toolbar, update } from './dom.js';
import { plural, sentence } from './format.js';
import { requested, taskCount } from './resources.js';
import { poll } from './timers.js';

const POLL_MS = 2_000;

/** @param {import('./main.js').Context} context */
export function jobView({ params, signal }) {
  const errors = errorBox();
  const name = h('span', {}, 'Job');
  const actions = h('div', { className: 'toolbar' });
  const overview = panel(note('Loading…'));
  const tasks = new Table({
    Task: (task) => `${task.group}/${task.index}`,
    State: (task) => badge(task.state),
    Node: (task) => nodeLink(task.node),
    Started: (task) => time(task.started),
    Exit: (task) => (task.signal ? `signal ${task.signal}` : task.exitCode),
    Reason: (task) => task.reason,
    Output: ({ node, group, index }) => node && link('Logs', 'logs', { ...params, group, index }),
  }, 'No tasks.');
  const events = new Table({
    Time: (event) => time(event.time),
    Event: (event) => sentence(event.kind),
    Attempt: (event) => event.attempt,
    Task: (event) => event.task,
    Message: (event) => event.message,
  }, 'No events.');

  poll(POLL_MS, signal, errors, async () => {
    const query = { tenant: params.tenant };
    const job = await get(path`jobs/${params.job}`, query, signal);
    const placed = !job.status.finished && job.status.phase !== 'PENDING';
    update(name, job.name);
    update(actions, badge(job.status.phase), placed && link('Show on fabric', 'fabric', { job: job.uid, colour: 'job' }));
    update(overview, describe(job));
    tasks.show(job.tasks ?? []);
    events.show((await list(path`jobs/${job.uid}/events`, 'events', query, signal)).items.reverse());
  });
  return [
    toolbar(name, actions), errors, overview, h('h2', {}, 'Tasks'), tasks.element, h('h2', {}, 'Events'), events.element,
  ];
}

function describe(job) {
  const { devices, cores } = requested(job);
  const quoted = (word) => (/^[\w./=:-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
  return facts({
    'Waiting because': job.pendingReason,
    'Reason': job.status.reason,
    'Tenant': job.tenant,
    'Submitted': [time(job.created), job.principal && ` by ${job.principal}`],
    'Finished': time(job.status.finished),
    'Request': `${plural(taskCount(job), 'task')}, ${plural(devices, 'device')}, ${plural(cores, 'core')}`,
    'Priority': job.priority,
    'Attempt': job.status.attempt,
    'Labels': Object.entries(job.labels ?? {}).map(([key, value]) => `${key}=${value}`).join(', '),
    'Command': job.groups.map(({ name, command = [] }) =>
      h('div', {}, `${name}: `, h('code', {}, command.map(quoted).join(' ')))),
  });
}
