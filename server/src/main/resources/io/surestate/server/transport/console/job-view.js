import { actionButton, may } from './actions.js';
import { get, list, path } from './api.js';
import {
  errorBox, facts, h, link, nodeLink, note, panel, section, spacer, time, toolbar, update,
} from './dom.js';
import { explanationPanel } from './explanation.js';
import { plural, sentence, tally } from './format.js';
import { phaseOn, slurmId } from './job-columns.js';
import { measured, USAGE_COLUMNS } from './job-usage.js';
import { requested, taskCount } from './resources.js';
import { keyed, Table } from './table.js';
import { pace, poll } from './timers.js';
import { waits } from './waiting.js';

const TASKS_PER_SECOND = 10;

/** @param {import('./main.js').Context} context */
export function jobView(context) {
  const { store, topology, params, signal } = context;
  const [errors, topologyErrors] = [errorBox(), errorBox()];
  const warning = errorBox();
  const name = h('span', {}, 'Job');
  const state = h('div', { className: 'toolbar' });
  const actions = h('div', { id: 'actions', className: 'toolbar' });
  const overview = panel(note('Loading…'));
  overview.classList.add('paired');
  const explanation = explanationPanel();
  const failures = h('div', { id: 'failures', className: 'stack' });
  const tasks = new Table({
    Task: (task) => `${task.group}/${task.index}`,
    State: (task) => [phaseOn(store, task.state, task.finished || task.remote ? [] : [task.node]), (task.signal || task.exitCode || task.reason) && note(describeEnd(task))],
    Node: (task) => (task.remote ? task.node : nodeLink(task.node)),
    ...USAGE_COLUMNS,
    Output: ({ node, group, index }) => node && link('Logs', 'logs', { ...params, group, index }),
  }, 'No task has been placed.');
  const events = new Table({
    Time: keyed((event) => Date.parse(event.time), (event) => time(event.time)),
    Event: (event) => sentence(event.kind),
    Attempt: (event) => event.attempt,
    Task: (event) => event.task,
    Message: (event) => event.message,
  }, 'No events.');
  let job;

  async function load() {
    const query = { tenant: params.tenant };
    job = await get(path`jobs/${params.job}`, query, signal);
    const placed = !job.status.finished && job.status.phase !== 'PENDING' && !job.status.routing?.dispatchId;
    update(name, job.name);
    update(state, phaseOn(store, job.status.phase, placed ? nodesOf(job) : []), placed && link('Show on fabric', 'fabric', { job: job.uid, colour: 'job' }));
    update(actions, jobActions(context, job).map((action) => actionButton(action, signal, () => load().catch(() => {}))));
    update(overview, describe(job, topology));
    update(failures, job.failureOutputs?.toReversed().map(({ task, node, attempt, text }) =>
      section(`Last output of ${task} on ${node}, attempt ${attempt}`, h('pre', { className: 'panel' }, text))));
    // The full explanation takes an estimate, which can be slow.
    if (waits(job) && explanation.element.hidden) explanation.show({ reason: job.pendingReason, partial: true });
    const usage = placed ? await get(path`jobs/${job.uid}/usage`, query, signal) : {};
    const live = new Map(usage.tasks?.map((task) => [`${task.group}/${task.index}`, task.usage]));
    const { violations = [], linkConditions = [] } = job.placement ?? {};
    update(warning, [usage.warning, ...violations, ...linkConditions].filter(Boolean).join('; '));
    const remote = job.status.routing?.dispatchId;
    const shown = job.tasks?.some((task) => task.node || task.state !== 'PENDING') ? job.tasks : [];
    tasks.show(shown.map((task) => ({ ...task, remote, use: measured(job, task, live.get(`${task.group}/${task.index}`)) })));
    events.show((await list(path`jobs/${job.uid}/events`, 'events', query, signal)).items.reverse());
    explanation.show(waits(job) ? await get(path`jobs/${job.uid}/explanation`, { ...query, allowPartial: true }, signal) : undefined);
  }

  poll(() => pace(job?.tasks?.length ?? 0, TASKS_PER_SECOND), signal, errors, load);
  topology.follow('names', signal, topologyErrors, () => job && update(overview, describe(job, topology)));
  return [
    toolbar(name, state, spacer(), actions), errors, topologyErrors, warning, overview, explanation.element,
    section('Tasks and their measured use', tasks.element), failures, section('Events', events.element),
  ];
}

const nodesOf = ({ tasks = [] }) => [...new Set(tasks.filter((task) => !task.finished).map((task) => task.node))];

function jobActions(context, job) {
  if (job.status.finished) return [];
  const common = { subject: job.name, query: { tenant: job.tenant } };
  const hold = job.held
    ? { label: 'Release job', effect: 'It returns to the queue.' }
    : { label: 'Hold job', effect: 'It does not start until it is released.' };
  return [
    may(context, 'hold') && (job.held || waits(job))
      && { ...common, ...hold, route: path`jobs/${job.uid}:update`, body: { held: !job.held } },
    may(context, 'cancel') && job.status.phase !== 'CANCELLING' && {
      ...common, label: 'Cancel job', effect: 'Its tasks are stopped, and it does not run again.', reason: true, danger: true,
      route: path`jobs/${job.uid}:cancel`,
    },
  ].filter(Boolean);
}

function describeEnd({ signal, exitCode, reason }) {
  return reason ?? (signal ? `signal ${signal}` : `exit code ${exitCode}`);
}

function describeSplit({ split, domains, fewestDomains }) {
  return split ? `Yes, over ${domains.length} domains where ${fewestDomains} could hold it` : 'No';
}

function describe(job, topology) {
  const { devices, cores } = requested(job);
  const quoted = (word) => (/^[\w./=:-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
  return facts({
    'Note': !waits(job) && job.pendingReason,
    'Reason': job.status.reason,
    'Region': job.status.routing?.region,
    'Sent by region': job.origin?.region,
    'Tenant': job.tenant,
    'Slurm job id': slurmId(job),
    'Service': job.replicaOf && [link(job.replicaOf.service, 'services'), `, version ${job.replicaOf.version}`],
    'Submitted': [time(job.created), job.principal && ` by ${job.principal}`],
    'Started': time(job.status.started),
    'Finished': time(job.status.finished),
    'Request': `${plural(taskCount(job), 'task')}, ${plural(devices, 'device')}, ${plural(cores, 'core')}`,
    'Tasks': tally(job.tasks ?? [], (task) => task.state),
    'Domains': job.placement?.domains.map((domain) => h('div', {}, topology.link(domain.path) ?? 'None', ` (${plural(domain.nodes, 'node')})`)),
    'Split': job.placement?.fewestDomains && describeSplit(job.placement),
    'Class': job.class,
    'QOS': job.qos,
    'Time limit': job.timeLimit,
    'Priority': job.priority,
    'Attempt': job.status.attempt,
    'Labels': Object.entries(job.labels ?? {}).map(([key, value]) => `${key}=${value}`).join(', '),
    'Command': job.groups.map(({ name, command = [], withheld }) =>
      h('div', {}, job.groups.length > 1 && `${name}: `, h('code', {}, command.map(quoted).join(' ')),
        withheld && ' (only its owner and admins see the rest)')),
  });
}
