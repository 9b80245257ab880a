// Controls that change the cluster. The server checks each role; the console only hides what it would refuse.
import { post } from './api.js';
import { errorBox, h, spacer, update } from './dom.js';
import { localTime } from './format.js';
import { describeProblem } from './problems.js';

const REASON = { id: 'reason', label: 'Reason (optional)', maxLength: 200 };
export const DEADLINE = { id: 'deadline', label: 'Deadline, after which jobs that fit nowhere else are stopped', placeholder: 'Such as 2h' };

/** Returns a field for a time that has not passed. Its value is in local time. */
export function futureTime(id, label) {
  return { id, label: `${label}, in your time zone`, type: 'datetime-local', min: localTime(Date.now()).slice(0, 16).replace(' ', 'T') };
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
 * @param {number} [action.revision] is that of the object from which a function makes the body
 * @param {boolean} [action.reason] whether a reason can be given
 * @param {boolean} [action.danger]
 * @param {AbortSignal} signal
 * @param {() => void} done
 */
export function actionButton(action, signal, done) {
  const className = action.danger ? 'danger' : '';
  const button = h('button', { className, value: action.route, onclick: () => confirm(action, signal, done) }, action.label);
  // `update` keeps a button that looks the same, so the button must differ whenever its request does.
  button.dataset.request = JSON.stringify([action.subject, action.effect, action.body, action.revision, action.fields]);
  return button;
}

function control({ choices, none, ...properties }) {
  return choices
    ? h('select', { ...properties, multiple: true }, h('option', { value: '', selected: true }, none), choices.map((value) => h('option', { value }, value)))
    : h('input', { ...properties, autocomplete: 'off' });
}

const describe = ({ code, message }) => describeProblem({ code, detail: message });
const valueOf = (input) => (input.multiple ? [...input.selectedOptions].map(({ value }) => value).filter(Boolean) : input.value.trim() || undefined);

function confirm({ label, subject, effect, route, query = {}, body, fields = [], reason, danger }, signal, done) {
  const errors = errorBox();
  const inputs = [...(reason ? [REASON] : []), ...fields].map(({ label: text, ...input }) =>
    h('label', { className: 'field' }, text, control(input)));
  const form = h('form', { className: 'stack' },
    h('h2', { id: 'question' }, `${label} ${subject}?`),
    h('p', {}, effect),
    inputs,
    errors,
    h('div', { className: 'toolbar' }, spacer(),
      h('button', { type: 'button', onclick: () => dialog.close() }, 'Back'),
      h('button', { id: 'confirm', className: danger ? 'primary danger' : 'primary' }, label)));
  const dialog = h('dialog', { className: 'panel', onclose: () => dialog.remove() }, form);
  dialog.setAttribute('aria-labelledby', 'question');
  onSend(form, errors, async (key) => {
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
