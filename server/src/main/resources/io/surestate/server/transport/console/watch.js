// Follows /v1/watch.
import { request } from './api.js';
import { events, HttpError } from './http.js';
import { sleep, whileVisible } from './timers.js';

/** The server sends an event at least every 5 s. */
const IDLE_TIMEOUT_MS = 20_000;
const BACKOFF_MIN_MS = 250;
const BACKOFF_MAX_MS = 5_000;

/**
 * Keeps the store up to date until the signal aborts.
 * @param {import('./store.js').Store} store
 * @param {(state: 'LOADING' | 'LIVE' | 'RECONNECTING', detail?: string) => void} report
 */
export async function watch(store, signal, report) {
  let resumeToken;
  let backoff = BACKOFF_MIN_MS;

  async function follow(connection) {
    let batches = [];
    for await (const message of messages(resumeToken, connection)) {
      batches.push(message.events ?? []);
      // Only the last message of a revision has a token. A gang must not show up in part.
      if (!message.resumeToken) continue;
      if (resumeToken) store.apply(batches.flat());
      else store.replace(batches.flat());
      batches = [];
      resumeToken = message.resumeToken;
      backoff = BACKOFF_MIN_MS;
      report('LIVE');
    }
    throw new Error('The watch ended.');
  }

  report('LOADING');
  while (!signal.aborted) {
    await whileVisible(signal, follow).catch((error) => {
      if (signal.aborted) return;
      if (error.status === 410) resumeToken = undefined;
      if (error.status === 410 || document.hidden) report('LOADING');
      else report('RECONNECTING', error instanceof HttpError ? error.message : 'The connection broke.');
    });
    await sleep(backoff * (0.5 + Math.random()));
    backoff = Math.min(2 * backoff, BACKOFF_MAX_MS);
  }
}

/** Yields the data of each event, starting with the initial list if there is no token. */
async function* messages(resumeToken, signal) {
  const idle = new AbortController();
  const response = await request(
    'watch',
    { kinds: 'jobs,nodes,allocations', jobSummaries: true, brief: true, initialList: resumeToken ? undefined : true },
    AbortSignal.any([signal, idle.signal]),
    resumeToken ? { 'Last-Event-ID': resumeToken } : {});
  const startTimer = () => setTimeout(() => idle.abort(), IDLE_TIMEOUT_MS);
  let timer = startTimer();
  for await (const message of events(response)) {
    clearTimeout(timer);
    timer = startTimer();
    yield message;
  }
}
