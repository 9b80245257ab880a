// Searches the live and the finished jobs. The server applies every filter.
import { may } from './actions.js';
import { get, path } from './api.js';
import { choice, errorBox, h, labelled, remember, remembered, spacer, toolbar, update } from './dom.js';
import { uidOf } from './job-columns.js';
import { JobList } from './job-list.js';

const TYPING_PAUSE_MS = 250;
const JOB_ID = /^(\d{1,18})(_\d+|)$/;
const NOT_FOUND = 404;
const finished = (phases) => ({ includeFinished: true, phases });

/** Maps each choice of jobs to its label and its query. */
const SCOPES = {
  active: ['Active', {}],
  waiting: ['Waiting', { waiting: true }],
  running: ['Running', { phases: 'running' }],
  finished: ['Finished', finished('succeeded,failed,cancelled')],
  succeeded: ['Succeeded', finished('succeeded')],
  failed: ['Failed', finished('failed')],
  cancelled: ['Cancelled', finished('cancelled')],
  all: ['All', finished()],
};
const FILTERS = [
  { id: 'name', label: 'Name begins with, or job id' },
  { id: 'owner', label: 'Owners' },
  { id: 'tenant', label: 'Tenant, with those below it' },
  { id: 'place', label: 'Has run on nodes or racks' },
  { id: 'from', label: 'Not ended before', type: 'datetime-local' },
  { id: 'to', label: 'Not submitted after', type: 'datetime-local' },
];

/** Returns a drop-down list of the phases, and a function that gives the query of its value. */
export function scopeChoice(initial, onchange) {
  const names = [initial, ...Object.keys(SCOPES)];
  const select = choice('show', Object.fromEntries(names.map((name) => [name, SCOPES[name][0]])), onchange);
  return { select, element: labelled('Show', select), query: () => SCOPES[select.value][1] };
}

/** @param {import('./main.js').Context} context */
export function jobsView(context) {
  const { topology, params, signal } = context;
  const [filterErrors, topologyErrors] = [errorBox(), errorBox()];
  const scope = scopeChoice('active', search);
  const inputs = FILTERS.map(({ id, type = 'search' }) => h('input', { id, type, max: '9999-12-31T23:59', value: params[id] ?? '', autocomplete: 'off' }));
  const filters = h('div', { className: 'filters' }, FILTERS.map(({ label }, i) => h('label', { className: 'field' }, label, inputs[i])));
  const list = new JobList(context, 'No jobs match. “Show” switches between active and finished jobs.');
  let typing;

  function search() {
    const { name, owner, tenant, place, from, to } = Object.fromEntries(inputs.map(({ id, value }) => [id, value.trim() || undefined]));
    const [startMillis, endMillis] = [from, to].map((local) => local && Math.max(1, new Date(local).getTime()));
    const problem = (inputs.some((input) => input.validity.rangeOverflow) && 'A year has at most four digits.')
      || (startMillis > endMillis && 'The period ends before it begins.')
      || (place?.includes('[') && 'Name each node, or their rack. This field takes no ranges.');
    update(filterErrors, problem);
    list.element.hidden = !!problem;
    if (problem) return;
    // Somebody who searches means the whole history, until they choose otherwise.
    if (!remembered('show')) scope.select.value = inputs.some(({ value }) => value) ? 'all' : 'active';
    const nodes = items(place)?.map((each) => topology.find(each)?.path ?? each);
    const common = { ...scope.query(), owners: items(owner)?.join(), tenant, subtenants: true, nodes: nodes?.join(), startMillis, endMillis };
    list.follow({ ...common, namePrefix: name }, async (active) => (await otherNames(name, active)).map((filter) => ({ ...common, ...filter })));
  }

  filters.oninput = ({ target: { id, value } }) => {
    remember({ [id]: value });
    clearTimeout(typing);
    typing = setTimeout(() => signal.aborted || search(), TYPING_PAUSE_MS);
  };
  topology.follow('names', signal, topologyErrors, search);
  if (!params.place) search();
  return [
    toolbar('Jobs', spacer(), scope.element,
      may(context, 'Jobs/SubmitJob') && h('a', { className: 'button primary', href: '#submit' }, 'Submit a job')),
    filters,
    filterErrors,
    topologyErrors,
    list.element,
  ];
}

const items = (text) => text?.split(',').map((item) => item.trim()).filter(Boolean);

/** Returns the filters for the jobs that Slurm's commands show with this name or id. */
async function otherNames(text, signal) {
  if (!text) return [];
  const [, number, element] = JOB_ID.exec(text) ?? [];
  const job = number && await get(path`jobs/${uidOf(number) + element}`, {}, signal).catch((error) => {
    if (error.status !== NOT_FOUND) throw error;
  });
  return [job && { uids: job.uid }, { slurmNames: text }].filter(Boolean);
}
