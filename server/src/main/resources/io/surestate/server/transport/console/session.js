// The credentials of this tab, and the OIDC authorization code flow with PKCE.
import { json } from './http.js';

/** @typedef {{token: string, issuer?: string, refreshToken?: string, refreshAt?: number}} Session */

const SESSION = 'surestate.session';
const LOGIN = 'surestate.login';
const REFRESH_RETRY_MS = 10_000;
const REDIRECT_URI = new URL('.', location.href).href;

const load = (key) => JSON.parse(sessionStorage.getItem(key));
const save = (key, value) => sessionStorage.setItem(key, JSON.stringify(value));
const base64url = (bytes) =>
  btoa(String.fromCharCode(...new Uint8Array(bytes))).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
const random = () => base64url(crypto.getRandomValues(new Uint8Array(32)));
/** Not verified here: the server checks the token with every request. */
const claims = (token) => JSON.parse(atob(token.split('.')[1].replaceAll('-', '+').replaceAll('_', '/')));

let refreshing = null;

export const hasSession = () => load(SESSION) !== null;
export const useToken = (token) => save(SESSION, { token });
export const clearSession = () => sessionStorage.removeItem(SESSION);

/** @returns {Promise<string | undefined>} the token, refreshed after three quarters of its lifetime */
export async function bearerToken() {
  const session = load(SESSION);
  if (session?.refreshToken && Date.now() >= session.refreshAt) {
    await (refreshing ??= refresh(session).finally(() => (refreshing = null)));
  }
  return load(SESSION)?.token;
}

/** If this fails, the old token is used until it expires. @param {Session} session */
async function refresh(session) {
  const next = await redeem(session.issuer, { refresh_token: session.refreshToken }).catch((error) =>
    error.transient ? { ...session, refreshAt: Date.now() + REFRESH_RETRY_MS } : { token: session.token });
  if (load(SESSION)?.token === session.token) save(SESSION, next);
}

/** @returns {Promise<Session>} */
async function redeem(issuer, grant) {
  const reply = await json('oidc/token', { method: 'POST', body: new URLSearchParams({ issuer, ...grant }) });
  const { exp, iat = Date.now() / 1000 } = claims(reply.idToken);
  const refreshToken = reply.refreshToken || grant.refresh_token;
  return { token: reply.idToken, issuer, refreshToken, refreshAt: Date.now() + 0.75 * (exp - iat) * 1000 };
}

/** Leaves for the provider's sign-in page. */
export async function startLogin(issuer) {
  const provider = await json('oidc/authorization', { method: 'POST', body: new URLSearchParams({ issuer }) });
  const login = { issuer, state: random(), nonce: random(), verifier: random(), hash: location.hash };
  const url = new URL(provider.endpoint);
  Object.entries({
    response_type: 'code',
    client_id: provider.clientId,
    scope: provider.scope,
    redirect_uri: REDIRECT_URI,
    state: login.state,
    nonce: login.nonce,
    code_challenge: base64url(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(login.verifier))),
    code_challenge_method: 'S256',
  }).forEach(([name, value]) => url.searchParams.set(name, value));
  save(LOGIN, login);
  location.assign(url);
}

/** Completes the login if the provider has redirected to this page. */
export async function finishLogin() {
  const reply = Object.fromEntries(new URLSearchParams(location.search));
  if (!reply.code && !reply.error) return;
  const login = load(LOGIN);
  sessionStorage.removeItem(LOGIN);
  history.replaceState(null, '', REDIRECT_URI + (login?.hash ?? ''));
  if (!login || reply.state !== login.state || (reply.iss && reply.iss !== login.issuer)) {
    throw new Error('This sign-in was not started in this tab. Try again.');
  }
  if (reply.error) throw new Error(`The provider refused the sign-in: ${reply.error_description ?? reply.error}`);
  const grant = { code: reply.code, code_verifier: login.verifier, redirect_uri: REDIRECT_URI };
  const session = await redeem(login.issuer, grant);
  if (claims(session.token).nonce !== login.nonce) throw new Error('The ID token belongs to another sign-in.');
  save(SESSION, session);
}
