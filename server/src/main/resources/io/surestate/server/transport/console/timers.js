// Background work, which pauses while the tab is hidden.
import { update } from './dom.js';

const PAUSE_PER_DURATION = 4;
const PAUSE_MIN_MS = 3_000;
const PAUSE_MAX_MS = 60_000;

export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** Returns the interval at which a poll of so many items reads no more than so many in a second, from 3 s to a minute. */
export const pace = (items, perSecond) => Math.min(PAUSE_MAX_MS, Math.max(PAUSE_MIN_MS, (1000 * items) / perSecond));

async function visible() {
  while (document.hidden) {
    await new Promise((resolve) => document.addEventListener('visibilitychange', resolve, { once: true }));
  }
}

/**
 * Repeats a task until the signal aborts. Slow tasks run less often, to spare the server.
 * @param {number | (() => number)} intervalMs is asked after each run if it is a function
 * @param {HTMLElement} errors shows the last failure
 */
export async function poll(intervalMs, signal, errors, task) {
  while (!signal.aborted) {
    const start = performance.now();
    let pause = 0;
    try {
      await task();
      update(errors);
      errors.classList.remove('refused');
      pause = Math.min(PAUSE_MAX_MS, PAUSE_PER_DURATION * (performance.now() - start));
    } catch (error) {
      if (!signal.aborted) update(errors, error.message);
      errors.classList.toggle('refused', error.transient === false);
    }
    await sleep(Math.max(typeof intervalMs === 'function' ? intervalMs() : intervalMs, pause));
    await visible();
  }
}

/**
 * Runs a stream and aborts it when the tab is hidden: all tabs share six connections to a server.
 * @param {(signal: AbortSignal) => Promise<void>} stream
 */
export async function whileVisible(signal, stream) {
  await visible();
  const connection = new AbortController();
  document.addEventListener('visibilitychange', () => connection.abort(), { signal: connection.signal });
  try {
    await stream(AbortSignal.any([signal, connection.signal]));
  } finally {
    connection.abort();
  }
}
