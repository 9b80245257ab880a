// Controls that change the cluster. The server checks each role; the console only hides what it would refuse.
import { post } from './api.js';
import { errorBox, h, spacer, update } from './dom.js';
import { localTime } from './format.js';
import { describeProblem } from './problems.js';

const REASON = { id: 'reason', label: 'Reason (optional)', maxLength: 200 };
export const DEADLINE = { id: 'deadline', label: 'Deadline, after which jobs that fit nowhere else are stopped', placeholder: 'Such as 2h' };

/** Maps the label and the subject of each action of the page to its newest description. */
const newest = new Map();
const forget = () => newest.clear();

/** Returns a field for a time that has not passed. Its value is in local time. */
export function futureTime(id, label) {
  return { id, label: `${label}, in your time zone`, type: 'datetime-local', max: '9998-12-31T23:59', min: localTime(Date.now()).slice(0, 16).replace(' ', 'T') };
}

/** @param {import('./main.js').Context} context @param {string} method of the gRPC API, such as `Jobs/CancelJob` */
export const may = ({ identity }, method) => identity.methods.includes(method);

/** Reservations and maintenances need the same permission as cordons. */
export const mayOperate = (context) => may(context, 'Nodes/CordonNodes');

/** Returns the request that deletes an object, unless that has changed. */
export const deletion = (kind, { name, revision }) =>
  ({ route: 'resources:delete', body: { resources: [{ kind, name, expectedRevision: revision }] }, danger: true });

/**
 * Makes a form send a change. Sending it again unedited, as after a lost answer, repeats the same request.
 * @param {HTMLFormElement} form @param {HTMLElement} errors @param {(key: string) => Promise<void>} send
 */
export function onSend(form, errors, send) {
  let key;
  let busy = false;
  form.addEventListener('input', () => (key = undefined));
  form.onsubmit = async (event) => {
    event.preventDefault();
    if (busy) return;
    busy = true;
    key ??= `console-${crypto.getRandomValues(new BigUint64Array(2)).join('-')}`;
    update(errors);
    try {
      await send(key);
    } catch (error) {
      if (!error.transient) key = undefined;
      update(errors, error.message);
    }
    busy = false;
  };
}

/**
 * A button that asks for confirmation and then sends a change.
 * @param {object} action
 * @param {string} action.label
 * @param {string} action.subject what it acts on
 * @param {string} action.effect what will happen
 * @param {string} action.route
 * @param {object} [action.query]
 * @param {object | ((values: object) => object)} [action.body] gets the values of the fields; a function arranges them itself
 * @param {object[]} [action.fields] are the properties of inputs, each with an `id` and a `label`. One with `choices` takes several, or the one that `none` names.
 * @param {boolean} [action.reason] whether a reason can be given
 * @param {boolean} [action.danger]
 * @param {AbortSignal} signal
 * @param {() => void} done
 */
export function actionButton(action, signal, done) {
  const className = action.danger ? 'danger' : '';
  const name = `${action.label} ${action.subject}`;
  // `update` keeps a button that looks the same, so the button does not hold its action.
  newest.set(name, action);
  signal.addEventListener('abort', forget);
  const button = h('button', { className, value: action.route, onclick: () => confirm(name, signal, done) }, action.label);
  button.dataset.action = name;
  return button;
}

/** A dialog may stay open while somebody else changes its object, so it sends what the page offers at that moment. */
function stillOffered(name) {
  if ([...document.querySelectorAll('[data-action]')].some((button) => button.dataset.action === name)) return newest.get(name);
  throw new Error(describeProblem({ code: 'GENERATION_MISMATCH', detail: '' }));
}

function control({ choices, none, ...properties }) {
  return choices
    ? h('select', { ...properties, multiple: true }, h('option', { value: '', selected: true }, none), choices.map((value) => h('option', { value }, value)))
    : h('input', { ...properties, autocomplete: 'off' });
}

const describe = ({ code, message }) => describeProblem({ code, detail: message });
const valueOf = (input) => (input.multiple ? [...input.selectedOptions].map(({ value }) => value).filter(Boolean) : input.value.trim() || undefined);

function confirm(name, signal, done) {
  const { label, effect, fields = [], reason, danger } = newest.get(name);
  const errors = errorBox();
  let sent;
  const inputs = [...(reason ? [REASON] : []), ...fields].map(({ label: text, ...input }) =>
    h('label', { className: 'field' }, text, control(input)));
  const form = h('form', { className: 'stack' },
    h('h2', { id: 'question' }, `${name}?`),
    h('p', {}, effect),
    inputs,
    errors,
    h('div', { className: 'toolbar' }, spacer(),
      h('button', { type: 'button', onclick: () => dialog.close() }, 'Back'),
      h('button', { id: 'confirm', className: danger ? 'primary danger' : 'primary' }, label)));
  const dialog = h('dialog', { className: 'panel', onclose: () => dialog.remove() }, form);
  dialog.setAttribute('aria-labelledby', 'question');
  onSend(form, errors, async (key) => {
    if (sent?.key !== key) sent = { key, ...stillOffered(name) };
    const { route, query = {}, body } = sent;
    const values = Object.fromEntries(inputs.map(({ control: input }) => [input.id, valueOf(input)]));
    const reply = await post(route, query, typeof body === 'function' ? body(values) : { ...body, ...values }, key, signal);
    if (reply.refused) throw new Error(`${reply.accepted} nodes were changed, and ${reply.refused} were not. ${describe(reply.firstRefusal)}`);
    const failed = reply.results?.find((result) => result.error);
    if (failed) throw new Error(describe(failed.error));
    dialog.close();
    done();
  });
  document.querySelector('main').append(dialog);
  dialog.showModal();
}
