// Searches the live and the finished jobs. The server applies every filter.
import { may } from './actions.js';
import { get, path } from './api.js';
import { choice, errorBox, h, labelled, remember, spacer, toolbar } from './dom.js';
import { JobList } from './job-list.js';

const TYPING_PAUSE_MS = 250;
const JOB_ID = /^\d+(_\d+)?$/;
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
  { id: 'owner', label: 'Owner' },
  { id: 'tenant', label: 'Tenant, with those below it' },
  { id: 'place', label: 'Has run on node or rack' },
  { id: 'from', label: 'Not ended before', type: 'datetime-local' },
  { id: 'to', label: 'Submitted by', type: 'datetime-local' },
];

/** Returns a drop-down list of the phases, and a function that gives the query of its value. */
export function scopeChoice(initial, onchange) {
  const names = [initial, ...Object.keys(SCOPES)];
  const select = choice('show', Object.fromEntries(names.map((name) => [name, SCOPES[name][0]])), onchange);
  return { element: labelled('Show', select), query: () => SCOPES[select.value][1] };
}

/** @param {import('./main.js').Context} context */
export function jobsView(context) {
  const { topology, params, signal } = context;
  const topologyErrors = errorBox();
  const scope = scopeChoice('active', search);
  const inputs = FILTERS.map(({ id, type = 'search' }) => h('input', { id, type, value: params[id] ?? '', autocomplete: 'off' }));
  const filters = h('div', { className: 'filters' }, FILTERS.map(({ label }, i) => h('label', { className: 'field' }, label, inputs[i])));
  const list = new JobList(context, 'No jobs match. “Show” switches between active and finished jobs.');
  let typing;

  function search() {
    const { name, owner, tenant, place, from, to } = Object.fromEntries(inputs.map(({ id, value }) => [id, value.trim() || undefined]));
    const timestamp = (local) => local && Math.max(1, new Date(local).getTime());
    list.follow({
      ...scope.query(),
      namePrefix: name,
      owners: owner,
      tenant,
      subtenants: true,
      nodes: topology.find(place)?.path ?? place,
      startMillis: timestamp(from),
      endMillis: timestamp(to),
    }, async (active) => (JOB_ID.test(name) ? byId(name, active) : []));
  }

  filters.oninput = ({ target: { id, value } }) => {
    remember({ [id]: value });
    clearTimeout(typing);
    typing = setTimeout(search, TYPING_PAUSE_MS);
  };
  topology.follow('names', signal, topologyErrors, search);
  if (!params.place) search();
  return [
    toolbar('Jobs', spacer(), scope.element,
      may(context, 'Jobs/SubmitJob') && h('a', { className: 'button primary', href: '#submit' }, 'Submit a job')),
    filters,
    topologyErrors,
    list.element,
  ];
}

async function byId(id, signal) {
  try {
    return [await get(path`jobs/${id}`, {}, signal)];
  } catch (error) {
    if (error.status === NOT_FOUND) return [];
    throw error;
  }
}
