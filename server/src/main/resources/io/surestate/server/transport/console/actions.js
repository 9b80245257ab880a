// Controls that change the cluster. The server checks each role; the console only hides what it would refuse.
import { post } from './api.js';
import { errorBox, h, spacer, update } from './dom.js';

const REASON = { id: 'reason', label: 'Reason (optional)', maxLength: 200 };
const ROLES = {
  submit: ['ADMIN', 'USER', 'MEMBER'],
  hold: ['ADMIN', 'USER', 'MEMBER'],
  cancel: ['ADMIN', 'OPERATOR', 'USER', 'MEMBER'],
  cordon: ['ADMIN', 'OPERATOR'],
};

/** @param {import('./main.js').Context} context @param {keyof ROLES} action */
export const may = ({ role }, action) => ROLES[action].includes(role);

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
 * @param {object[]} [action.fields] are the properties of inputs, each with an `id` and a `label`
 * @param {boolean} [action.reason] whether a reason can be given
 * @param {boolean} [action.danger]
 * @param {AbortSignal} signal
 * @param {() => void} done
 */
export function actionButton(action, signal, done) {
  const className = action.danger ? 'danger' : '';
  const button = h('button', { className, value: action.route, onclick: () => confirm(action, signal, done) }, action.label);
  // `update` keeps a button that looks the same, so the button must differ whenever its request does.
  button.dataset.request = JSON.stringify([action.subject, action.body]);
  return button;
}

function confirm({ label, subject, effect, route, query = {}, body, fields = [], reason, danger }, signal, done) {
  const errors = errorBox();
  const inputs = [...(reason ? [REASON] : []), ...fields].map(({ label: text, ...input }) =>
    h('label', { className: 'field' }, text, h('input', { ...input, autocomplete: 'off' })));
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
    const values = Object.fromEntries(inputs.map(({ control }) => [control.id, control.value.trim() || undefined]));
    const reply = await post(route, query, typeof body === 'function' ? body(values) : { ...body, ...values }, key, signal);
    if (reply.refused) throw new Error(`${reply.accepted} accepted and ${reply.refused} refused it: ${reply.firstRefusal.message}`);
    dialog.close();
    done();
  });
  document.querySelector('main').append(dialog);
  dialog.showModal();
}
