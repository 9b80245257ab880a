// One job, array or role of a job.
import { actionButton } from './actions.js';
import { get, list, path } from './api.js';
import {
  errorBox, h, hiddenSection, jobLink, link, loading, nodeLink, note, panel, section, spacer, subjectErrorBox, time, toolbar, update,
} from './dom.js';
import { explanationPanel } from './explanation.js';
import { sentence, withLocalTimes } from './format.js';
import { jobActions, mayReadLogs } from './job-actions.js';
import { phaseOn } from './job-columns.js';
import { jobFacts, rolesOf, roleTable } from './job-facts.js';
import { JobList } from './job-list.js';
import { measured, USAGE_COLUMNS } from './job-usage.js';
import { scopeChoice } from './jobs-view.js';
import { keyed, Table } from './table.js';
import { pace, poll } from './timers.js';
import { waits } from './waiting.js';

const TASKS_PER_SECOND = 10;

/** @param {import('./main.js').Context} context */
export function jobView(context) {
  const { store, topology, params, signal } = context;
  const [errors, detailErrors, topologyErrors, warning] = [subjectErrorBox(), errorBox(), errorBox(), errorBox()];
  const name = h('span', {}, 'Job');
  const state = h('div', { className: 'toolbar' });
  const actions = h('div', { id: 'actions', className: 'toolbar' });
  const overview = panel(loading());
  overview.classList.add('paired');
  const explanation = explanationPanel();
  const failures = h('div', { id: 'failures', className: 'stack' });
  const roles = roleTable(params);
  const elements = new JobList(context, 'No element matches.', ['Job id', 'Name', 'Phase', 'Time', 'Nodes', 'Place or reason']);
  const scope = scopeChoice('all', followElements);
  const tasks = new Table({
    Task: (task) => `${task.group}/${task.index}`,
    State: (task) => [phaseOn(store, task.state, task.finished || task.remote ? [] : [task.node]), (task.signal || task.exitCode || task.reason) && note(describeEnd(task))],
    Attempt: (task) => task.attempt,
    Node: (task) => (task.remote ? task.node : nodeLink(task.node)),
    ...USAGE_COLUMNS,
    Output: (task) => (task.node || task.attempt > 1) && logsLink(`${task.group}/${task.index}`),
  }, 'No task has been placed.');
  const events = new Table({
    Time: keyed((event) => Date.parse(event.time), (event) => time(event.time)),
    Event: (event) => sentence(event.kind),
    Attempt: (event) => event.attempt,
    Task: (event) => event.task,
    Message: (event) => withLocalTimes(event.message),
  }, 'No events.');
  const roleSection = hiddenSection('roles', 'Roles', roles.element);
  const elementSection = hiddenSection('elements', 'Elements', scope.element, elements.element);
  const taskSection = hiddenSection('tasks', 'Tasks and their measured use', tasks.element);
  const isOfRole = (group) => !params.role || group === params.role;
  let job;

  function logsLink(task, attempt) {
    const [group, index] = task.split('/');
    return mayReadLogs(context, job) && link('Logs', 'logs', { job: job.uid, tenant: job.tenant, group, index, ...(attempt && { attempt }) });
  }

  function followElements() {
    elements.follow({ ...scope.query(), tenant: job.tenant, arrayUids: job.uid });
  }

  function showJob() {
    update(name, params.role ? [`Role ${params.role} of `, jobLink(job)] : job.name);
    update(state, phaseOn(store, job.status.phase, isPlaced(job) ? nodesOf(job) : []),
      isPlaced(job) && link('Show on fabric', 'fabric', { job: job.uid, colour: 'job' }));
    update(actions, !params.role && jobActions(context, job).map((action) => actionButton(action, signal, () => load().catch(() => {}))));
    update(overview, jobFacts(job, topology));
    update(failures, job.failureOutputs?.filter(({ task }) => isOfRole(task.split('/')[0])).toReversed().map(({ task, node, attempt, text }) =>
      section([`Last output of ${task} on ${node}, attempt ${attempt} `, logsLink(task, attempt)], h('pre', { className: 'panel' }, text))));
    roleSection.hidden = job.groups.length === 1 && !params.role;
    roles.show(rolesOf(job).filter((role) => isOfRole(role.name)));
    taskSection.hidden = !!job.status.array;
    elementSection.hidden = !job.status.array;
    if (job.status.array) followElements();
    // The full explanation takes an estimate, which can be slow.
    if (waits(job) && explanation.element.hidden) explanation.show({ reason: job.pendingReason, partial: true });
  }

  async function loadDetails(query) {
    const usage = isPlaced(job) ? await get(path`jobs/${params.job}/usage`, query, signal) : {};
    const live = new Map(usage.tasks?.map((task) => [`${task.group}/${task.index}`, task.usage]));
    const { violations = [], linkConditions = [] } = job.placement ?? {};
    update(warning, [usage.warning, ...violations, ...linkConditions].filter(Boolean).join('; '));
    const remote = job.status.routing?.dispatchId;
    const shown = job.tasks?.some((task) => task.node || task.state !== 'PENDING' || task.attempt > 1) ? job.tasks : [];
    tasks.show(shown.filter((task) => isOfRole(task.group))
      .map((task) => ({ ...task, remote, use: measured(job, task, live.get(`${task.group}/${task.index}`)) })));
    const history = await list(path`jobs/${params.job}/events`, 'events', query, signal);
    events.show(history.filter(({ task }) => !task || isOfRole(task.split('/')[0])).reverse());
    explanation.show(waits(job) ? await get(path`jobs/${params.job}/explanation`, { ...query, allowPartial: true }, signal) : undefined);
  }

  async function load() {
    const query = { tenant: params.tenant };
    job = await get(path`jobs/${params.job}`, query, signal);
    showJob();
    await loadDetails(query).then(() => update(detailErrors), (error) => update(detailErrors, error.message));
  }

  poll(() => pace(job?.tasks?.length ?? 0, TASKS_PER_SECOND), signal, errors, load);
  topology.follow('names', signal, topologyErrors, () => job && update(overview, jobFacts(job, topology)));
  return [
    toolbar(name, state, spacer(), actions), errors, detailErrors, topologyErrors, warning, overview, explanation.element,
    roleSection, elementSection, taskSection, failures, section('Events', events.element),
  ];
}

const isPlaced = ({ status }) => !status.finished && status.phase !== 'PENDING' && !status.array && !status.routing?.dispatchId;
const nodesOf = ({ tasks = [] }) => [...new Set(tasks.filter((task) => !task.finished).map((task) => task.node))];

function describeEnd({ signal, exitCode, reason }) {
  return reason ?? (signal ? `signal ${signal}` : `exit code ${exitCode}`);
}
