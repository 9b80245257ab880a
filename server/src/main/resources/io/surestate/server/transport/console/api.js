// The HTTP API. A 401 dispatches "unauthenticated" on the window.
import { HttpError, send } from './http.js';
import { bearerToken } from './session.js';

/** A template tag that encodes its values as path segments. It refuses those that no object has as its name. */
export function path(parts, ...values) {
  if (!values.every((value) => /^[\w[\],-][\w[\],.-]*$/.test(value ?? ''))) {
    throw new HttpError({ status: 404, detail: 'This address has no valid name of what to show.' });
  }
  return String.raw(parts, ...values.map(encodeURIComponent));
}

/** @param {string} route below /v1/ @param {object} query @param {AbortSignal} signal */
export async function request(route, query, signal, headers = {}, options = {}) {
  const token = await bearerToken();
  const params = new URLSearchParams(Object.entries(query).filter(([, value]) => value !== undefined));
  const authorization = token && { Authorization: `Bearer ${token}` };
  try {
    return await send(`../v1/${route}?${params}`, { ...options, signal, headers: { ...headers, ...authorization } });
  } catch (error) {
    if (error.status === 401 && !signal.aborted) dispatchEvent(new Event('unauthenticated'));
    throw error;
  }
}

export const get = async (route, query, signal) => (await request(route, query, signal)).json();

/**
 * @param {object | string} body arguments, or the text of a job file
 * @param {string} key repeating a change under the same key takes effect once
 */
export async function post(route, query, body, key, signal) {
  const text = typeof body === 'string';
  const headers = { 'Content-Type': text ? 'application/yaml' : 'application/json', 'Idempotency-Key': key };
  return (await request(route, query, signal, headers, { method: 'POST', body: text ? body : JSON.stringify(body) })).json();
}

export async function* pages(route, query, signal) {
  let pageToken;
  do {
    const page = await get(route, { ...query, pageToken }, signal);
    yield page;
    pageToken = page.nextPageToken;
  } while (pageToken);
}

/** Collects one field of a list's pages. @returns {Promise<object[]>} */
export async function list(route, field, query, signal) {
  const items = [];
  for await (const page of pages(route, query, signal)) items.push(...page[field]);
  return items;
}
