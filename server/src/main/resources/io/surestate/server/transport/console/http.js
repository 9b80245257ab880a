// Requests to the server that served the page.
import { describeProblem, lineOf } from './problems.js';

const RESPONSE_TIMEOUT_MS = 30_000;

/** A failed request. Status 0 means that there was no answer. */
export class HttpError extends Error {
  constructor({ status, code, detail = `The server has answered with the status ${status}.` }) {
    super(describeProblem({ code, detail }));
    this.line = lineOf({ detail });
    this.status = status;
    this.transient = status === 0 || status === 429 || status >= 500;
  }
}

/** Like fetch, but throws an HttpError unless the request succeeds. @param {RequestInit} options */
export async function send(url, options = {}) {
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), RESPONSE_TIMEOUT_MS);
  const signal = AbortSignal.any([timeout.signal, options.signal].filter(Boolean));
  const response = await fetch(url, { ...options, signal }).catch(() => null);
  clearTimeout(timer);
  if (!response) throw new HttpError({ status: 0, detail: 'The server does not answer.' });
  if (response.ok) return response;
  const problem = await response.json().catch(() => ({}));
  throw new HttpError({ ...problem, status: response.status });
}

export const json = async (url, options) => (await send(url, options)).json();

/** Yields the data of each server-sent event. EventSource would not do, since it cannot send a bearer token. @param {Response} response */
export async function* events(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let next = await reader.read(); !next.done; next = await reader.read()) {
    const whole = (rest + next.value).split('\n\n');
    rest = whole.pop();
    for (const lines of whole.map((event) => event.split('\n'))) {
      const data = lines.find((line) => line.startsWith('data:'))?.slice('data:'.length);
      if (lines.includes('event: problem')) throw new HttpError(JSON.parse(data));
      if (data) yield JSON.parse(data);
    }
  }
}
