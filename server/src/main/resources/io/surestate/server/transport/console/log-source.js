// Reads the output of one attempt of a task.
import { path, request } from './api.js';
import { chunks } from './http.js';

/** The page loads this much of the end of a log. */
export const TAIL_BYTES = 4 << 20;

/** Keeps its position between connections, so that output is neither repeated nor lost. */
export class LogSource {
  #route;
  #query;
  #offset = -TAIL_BYTES;
  #decoder;

  /** Is true once the server has left out some output, at the start or between two connections. */
  incomplete = false;

  /** @param {number} [attempt] is chosen by the server if it is absent @param {'stdout' | 'stderr'} source */
  constructor({ job, tenant, group, index }, attempt, source) {
    this.#route = path`jobs/${job}/tasks/${group}/${index}/output`;
    this.#query = { tenant, attempt, source };
  }

  /**
   * Opens a stream to the end of the attempt.
   * @returns {Promise<{anew: boolean, texts: AsyncIterable<string>}>} anew means that the texts replace all earlier ones
   */
  async follow(signal) {
    const response = await request(this.#route, { ...this.#query, offset: this.#offset, follow: true }, signal);
    // Without the header, a position counted from the end stays unknown, and the next connection reads the tail again.
    const start = response.headers.get('Surestate-Offset');
    const anew = this.#offset < 0;
    if (anew) this.#decoder = new TextDecoder();
    this.incomplete ||= Number(start) > Math.max(0, this.#offset);
    if (start !== null) this.#offset = Number(start);
    return { anew, texts: this.#texts(response.body) };
  }

  async* #texts(body) {
    for await (const bytes of chunks(body)) {
      if (this.#offset >= 0) this.#offset += bytes.length;
      yield this.#decoder.decode(bytes, { stream: true });
    }
  }

  /** Reads all that the node keeps. @returns {Promise<{blob: Blob, lostBytes: number}>} */
  async whole(signal) {
    const response = await request(this.#route, { ...this.#query, offset: 0 }, signal);
    return { blob: await response.blob(), lostBytes: Number(response.headers.get('Surestate-Offset')) };
  }
}
