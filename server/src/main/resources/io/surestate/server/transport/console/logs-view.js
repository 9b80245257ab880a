import { get, path } from './api.js';
import { badge, choice, errorBox, h, jobLink, labelled, note, spacer, toolbar, update } from './dom.js';
import { bytes, count } from './format.js';
import { HttpError } from './http.js';
import { logDownload } from './log-download.js';
import { isAbsence, problem } from './log-problems.js';
import { logSearch } from './log-search.js';
import { LogSource, TAIL_BYTES } from './log-source.js';
import { poll, sleep, whileVisible } from './timers.js';

const LINES_MAX = 50_000;
const RETRY_MS = 2_000;
const ATTEMPTS_POLL_MS = 3_000;

/** Returns the newest attempt that has come to a node. A task that waits for a retry has the number of its next attempt. */
const newestAttempt = (task) => task && Math.max(1, task.attempt - (task.node ? 0 : 1));

/** @param {import('./main.js').Context} context */
export function logsView({ params, signal }) {
  const { job, tenant, group = 'main', index = '0' } = params;
  const errors = errorBox();
  const subject = note();
  const state = h('span', { id: 'stream', role: 'status' });
  const attempts = choice('attempt', params.attempt ? { [params.attempt]: params.attempt } : {}, restart);
  const sources = choice('source', { both: 'Both outputs', stdout: 'Standard output', stderr: 'Standard error' }, restart);
  const limit = h('p', { id: 'limit', className: 'muted', hidden: true },
    `Some output is not shown or searched: this page loads the last ${bytes(TAIL_BYTES)} of each output and keeps ${count(LINES_MAX)} lines. `,
    'Download has all that the node keeps.');
  const screen = h('div', {});
  const chosenSource = () => new LogSource({ job, tenant, group, index }, attempts.value || undefined, sources.value);
  let jobName = job;
  let terminal;
  let reader = new AbortController();

  /** Reads the job, and offers its task's attempts. Returns whether the chosen attempt is still to start. */
  async function describe(connection) {
    const found = await get(path`jobs/${job}`, { tenant }, connection);
    const task = found.tasks?.findLast((each) => each.group === group && each.index === Number(index));
    const chosen = attempts.value || newestAttempt(task);
    const numbers = Array.from({ length: newestAttempt(task) ?? 0 }, (_, i) => i + 1);
    if (chosen && !numbers.includes(Number(chosen))) numbers.push(chosen);
    update(attempts, numbers.map((value) => h('option', { value }, value)));
    attempts.value = chosen;
    jobName = found.name;
    update(subject, jobLink(found), `, task ${group}/${index}`);
    return Number(chosen) === task?.attempt && !task.started && !task.finished && !found.status.finished;
  }

  /** Shows the chosen output to its end, over as many connections as that takes. */
  async function follow(LogTerminal, active) {
    let source;
    while (!active.aborted) {
      let absent = 'There is no such job.';
      let starting = false;
      try {
        await whileVisible(active, async (connection) => {
          starting = await describe(connection);
          absent = 'There is no log of this attempt. It never ran, or its node no longer keeps the log.';
          source ??= chosenSource();
          const texts = await source.follow(connection);
          connection.throwIfAborted();
          terminal ??= new LogTerminal(screen, LINES_MAX, active);
          update(errors);
          update(state, badge('FOLLOWING'));
          for await (const text of texts) {
            await terminal.write(text);
            connection.throwIfAborted();
            limit.hidden = !source.incomplete && !terminal.full;
          }
        });
        return update(state, badge('END_OF_OUTPUT'));
      } catch (error) {
        if (active.aborted) return;
        const waits = starting && isAbsence(error);
        if (error instanceof HttpError) update(errors, !waits && problem(error, absent));
        if (error instanceof HttpError && !error.transient && !waits) return update(state);
        update(state, waits ? 'The task has not started yet.' : badge('RECONNECTING'));
        await sleep(RETRY_MS);
      }
    }
  }

  async function restart() {
    reader.abort();
    reader = new AbortController();
    const active = AbortSignal.any([signal, reader.signal]);
    terminal = undefined;
    limit.hidden = true;
    update(errors);
    update(state, badge('WAITING_FOR_OUTPUT'));
    const library = await import('./terminal.js').catch(() => null);
    if (!library) return update(errors, 'The terminal could not be loaded. Load this page again.');
    await follow(library.LogTerminal, active);
    poll(ATTEMPTS_POLL_MS, active, errorBox(), () => describe(active));
  }

  restart();
  return [
    toolbar('Logs', subject, state, spacer(), labelled('Attempt', attempts), labelled('Source', sources),
      h('button', { id: 'reload', onclick: restart }, 'Reload')),
    h('div', { className: 'toolbar' }, logSearch((text, backwards) => terminal?.find(text, backwards), signal), spacer(),
      logDownload(chosenSource, () => [jobName, group, index, attempts.value, sources.value], signal)),
    errors,
    h('div', { className: 'panel log' }, screen),
    limit,
  ];
}
