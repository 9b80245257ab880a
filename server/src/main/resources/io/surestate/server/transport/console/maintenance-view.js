// The list of rolling maintenances, and the page of one.
import { actionButton, deletion, futureTime, mayOperate } from './actions.js';
import { get, path } from './api.js';
import {
  age, badge, errorBox, facts, h, hiddenSection, loading, namedSection, nodeLink, panel, section, someOf, spacer, subjectErrorBox, time, toolbar, update,
} from './dom.js';
import { hostRanges, withLocalTimes } from './format.js';
import { holderLink, holdersOf } from './holders.js';
import { endOf, isUnfinished, maintenanceTable, phaseOf, progressOf, unavailableOf } from './maintenances.js';
import { reservationTable } from './reservations.js';
import { numeric, Table } from './table.js';
import { pace, poll } from './timers.js';

const NODES_PER_SECOND = 500;
const JOBS_MAX = 5;
/** The batches that need a look come first. */
const BATCH_ORDER = ['FAILED', 'CHECKING', 'REPAIRING', 'EMPTYING', 'PENDING', 'DONE'];

/** @param {import('./main.js').Context} context */
export function maintenancesView(context) {
  const { store, signal } = context;
  const errors = errorBox();
  const table = maintenanceTable();
  const reservations = reservationTable(context, 'There are no reservations. The page of a rack makes one.', load);

  async function load() {
    const { resources = [] } = await get('resources', { kinds: 'maintenance' }, signal);
    table.show(resources.map(({ maintenance }) => maintenance));
    reservations.show((await get('reservations', {}, signal)).reservations);
  }

  poll(() => pace(store.nodes.size, NODES_PER_SECOND), signal, errors, load);
  return [toolbar('Maintenance'), errors, table.element, section('Reservations', reservations.element)];
}

/** @param {import('./main.js').Context} context */
export function maintenanceView(context) {
  const { store, topology, params: { maintenance: name = '' }, signal } = context;
  const [errors, topologyErrors] = [subjectErrorBox(), errorBox()];
  const state = h('div', { className: 'toolbar' });
  const actions = h('div', { id: 'actions', className: 'toolbar' });
  const overview = panel(loading());
  overview.classList.add('paired');
  const batches = new Table({
    'Batch': ({ domain, nodes }) => topology.link(domain) ?? nodeLink(nodes[0]),
    'Nodes': numeric(({ nodes }) => nodes.length),
    'Phase': (batch) => badge(batch.phase),
    'For': (batch) => age(batch.finished ?? batch.repairEnded ?? batch.repairStarted ?? batch.started),
    'Jobs that it waits for': ({ phase, nodes }) =>
      phase === 'EMPTYING' && someOf(holdersOf(store, nodes.map((node) => ({ name: node }))).map(holderLink), JOBS_MAX),
    'Message': (batch) => withLocalTimes(batch.message),
  }, 'It has no batches.');
  const failures = new Table({ Node: ({ node }) => nodeLink(node), Result: (each) => badge(each.state), Message: (each) => each.message }, '');
  const failureSection = hiddenSection('failures', 'Nodes that were not updated', failures.element);

  async function load() {
    const { maintenance } = await get(path`resources/maintenance/${name}`, {}, signal);
    const all = maintenance.status.batches ?? [];
    const unsuccessful = all.flatMap(({ updates = [] }) => updates).filter((each) => each.state === 'FAILED' || each.state === 'MISSED');
    update(state, badge(phaseOf(maintenance)));
    update(actions, mayOperate(context) && actionsOf(maintenance).map((action) => actionButton({ ...action, subject: name }, signal,
      () => (action.route === 'resources:delete' ? location.assign('#maintenances') : load().catch(() => {})))));
    update(overview, describe(maintenance));
    batches.show(all.toSorted((a, b) => BATCH_ORDER.indexOf(a.phase) - BATCH_ORDER.indexOf(b.phase)));
    failureSection.hidden = !unsuccessful.length;
    failures.show(unsuccessful);
  }

  poll(() => pace(store.nodes.size, NODES_PER_SECOND), signal, errors, load);
  topology.follow('names', signal, topologyErrors, () => {});
  return [
    toolbar(`Maintenance ${name}`, state, spacer(), actions), errors, topologyErrors, overview, failureSection,
    namedSection('batches', 'Batches', batches.element),
  ];
}

function describe(maintenance) {
  const { status, reason, deadline, moveJobs, skip } = maintenance;
  return facts({
    'Updated': progressOf(maintenance),
    'Batches out of service': unavailableOf(maintenance),
    'Started': time(status.started),
    'End': endOf(maintenance),
    'Deadline': time(deadline) ?? 'None',
    'Jobs that save their state': moveJobs ? 'Move' : 'Are waited for',
    'Skipped': skip && hostRanges(skip),
    'Reason': reason,
    'Message': withLocalTimes(status.message),
  });
}

function actionsOf(maintenance) {
  const { status, revision, ...spec } = maintenance;
  if (!isUnfinished(maintenance)) return [{ ...deletion('maintenance', maintenance), label: 'Delete maintenance', effect: 'Its record is deleted. No node changes.' }];
  if (spec.cancelled) return [];
  const change = (label, effect, edit, more) => ({
    label, effect, route: 'resources:apply', ...more,
    body: (values) => ({ resources: [{ maintenance: { ...spec, ...edit(values) }, expectedRevision: revision }] }),
  });
  const failed = status.phase === 'FAILED';
  const resumed = { paused: false, retries: (spec.retries ?? 0) + Number(failed) };
  return [
    failed && change('Retry', 'The hook runs again on the nodes that have failed.', () => resumed),
    !failed && spec.paused && change('Resume', 'Further batches begin.', () => resumed),
    !failed && !spec.paused && change('Pause', 'No further repair begins. Batches that are emptying take any job again.', () => ({ paused: true })),
    change('Skip nodes', 'They are left out for good, and the maintenance goes on. One that is down or has failed stays cordoned.',
      ({ nodes }) => ({ ...resumed, skip: [...(spec.skip ?? []), ...nodes.split(/[\s,]+/).filter(Boolean)] }),
      { fields: [{ id: 'nodes', label: 'Names of nodes, separated by commas', required: true, pattern: '.*\\w.*' }] }),
    change('Set deadline', 'Jobs that would hold it up beyond the deadline are requeued. Without a time, it has no deadline.',
      ({ deadline }) => ({ deadline: deadline && new Date(deadline).toISOString() }), { fields: [futureTime('deadline', 'Deadline')] }),
    change('Cancel maintenance', 'It ends once the repairs in progress have ended. This cannot be undone.', () => ({ cancelled: true }), { danger: true }),
  ].filter(Boolean);
}
