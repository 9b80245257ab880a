import { errorBox, h, note, update } from './dom.js';
import { json } from './http.js';
import { startLogin, useToken } from './session.js';

/** @param {string | undefined} message why the user must sign in again @param {() => void} connect */
export function signInView(message, connect) {
  const errors = errorBox(message);
  const fail = (error) => update(errors, error.message);
  // Without a name, the token can never be submitted as part of an address.
  const input = h('input', { id: 'token', type: 'password', required: true, autocomplete: 'off' });
  const form = h('form', { className: 'panel stack sign-in' },
    h('h1', {}, 'Sign in'),
    errors,
    h('label', { htmlFor: 'token' }, 'Token'),
    input,
    note('An administrator creates one with ', h('code', {}, 'ssctl token create'), '. It is kept in this tab only.'),
    h('button', { className: 'primary' }, 'Sign in with token'));
  form.onsubmit = (event) => {
    event.preventDefault();
    const token = input.value.trim();
    if (!/^[!-~]+$/.test(token)) return update(errors, 'This is no token. A token has only ASCII characters, and no spaces.');
    useToken(token);
    connect();
  };
  const providerButton = (issuer) => h('button',
    { type: 'button', className: 'provider', onclick: () => startLogin(issuer).catch(fail) },
    `Sign in with ${issuer.replace('https://', '')}`);
  json('oidc/issuers').then((issuers) => form.append(...issuers.map(providerButton)), fail);
  return form;
}
