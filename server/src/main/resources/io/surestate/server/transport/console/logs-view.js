import { get, path, request } from './api.js';
import { badge, choice, errorBox, h, jobLink, labelled, note, spacer, toolbar, update } from './dom.js';
import { plainOutput } from './format.js';
import { chunks, HttpError } from './http.js';
import { sleep, whileVisible } from './timers.js';

/** In bytes when requested, in characters when kept. */
const TAIL_SIZE = 256 << 10;
const LINES_MAX = 5_000;
const RENDER_INTERVAL_MS = 200;
const RETRY_MS = 2_000;

/** Shows the end of a growing text, and scrolls with it unless the user has scrolled up. */
class Tail {
  element = h('pre', { className: 'panel', tabIndex: 0, role: 'region', ariaLabel: 'Task output' });
  notice = h('p', { className: 'muted', hidden: true }, 'Earlier output is not shown; ssctl job logs prints it.');
  #text = '';
  #timer = null;

  clear() {
    this.#text = this.element.textContent = '';
    this.notice.hidden = true;
  }

  append(text) {
    if (this.#text.length + text.length > TAIL_SIZE) this.notice.hidden = false;
    this.#text = (this.#text + text).slice(-TAIL_SIZE);
    this.#timer ??= setTimeout(() => this.#render(), RENDER_INTERVAL_MS);
  }

  #render() {
    this.#timer = null;
    const { scrollHeight, scrollTop, clientHeight } = this.element;
    const lines = plainOutput(this.#text).split('\n');
    if (lines.length > LINES_MAX) this.notice.hidden = false;
    this.element.textContent = lines.slice(-LINES_MAX).join('\n');
    if (scrollHeight - scrollTop - clientHeight < 60) this.element.scrollTop = this.element.scrollHeight;
  }
}

/** @param {import('./main.js').Context} context */
export function logsView({ params: { job, tenant, group, index }, signal }) {
  const errors = errorBox();
  const subject = note();
  const state = h('span', { id: 'stream', role: 'status' });
  const source = choice('source', { stdout: 'Standard output', stderr: 'Standard error' }, restart);
  const tail = new Tail();
  let reader = new AbortController();

  /** Reads to the end of the attempt, and advances the position so that a retry continues there. */
  async function read(position, connection) {
    if (!position.attempt) {
      const found = await get(path`jobs/${job}`, { tenant }, connection);
      position.attempt = found.tasks?.findLast((task) => task.group === group && task.index === Number(index))?.attempt;
      update(subject, jobLink(found), `, task ${group}/${index}`, position.attempt && `, attempt ${position.attempt}`);
    }
    const query = { tenant, source: source.value, attempt: position.attempt, offset: position.offset, follow: true };
    const response = await request(path`jobs/${job}/tasks/${group}/${index}/output`, query, connection);
    const start = response.headers.get('Surestate-Offset');
    // Without the header, a position counted from the end stays unknown, and a retry reads the tail again.
    if (position.offset < 0) tail.clear();
    if (Number(start) > Math.max(0, position.offset)) tail.notice.hidden = false;
    if (start !== null) position.offset = Number(start);
    update(errors);
    update(state, badge('FOLLOWING'));
    for await (const bytes of chunks(response.body)) {
      if (position.offset >= 0) position.offset += bytes.length;
      tail.append(position.decoder.decode(bytes, { stream: true }));
    }
  }

  async function restart() {
    reader.abort();
    reader = new AbortController();
    const active = AbortSignal.any([signal, reader.signal]);
    const position = { attempt: undefined, offset: -TAIL_SIZE, decoder: new TextDecoder() };
    tail.clear();
    update(state, badge('WAITING_FOR_OUTPUT'));
    while (!active.aborted) {
      try {
        await whileVisible(active, (connection) => read(position, connection));
        return update(state, badge('END_OF_OUTPUT'));
      } catch (error) {
        if (active.aborted) return;
        if (error instanceof HttpError) update(errors, error.message);
        if (error instanceof HttpError && !error.transient) return update(state);
        update(state, badge('RECONNECTING'));
        await sleep(RETRY_MS);
      }
    }
  }

  restart();
  return [
    toolbar('Logs', subject, state, spacer(), labelled('Source', source), h('button', { onclick: restart }, 'Reload')),
    errors,
    tail.notice,
    tail.element,
  ];
}
