// Reads the output of one attempt of a task.
import { path, request } from './api.js';
import { sum } from './format.js';
import { events } from './http.js';

/** The page loads this much of the end of each output. */
export const TAIL_BYTES = 4 << 20;

/** Keeps its positions between connections, so that output is neither repeated nor lost. */
export class LogSource {
  #route;
  #query;
  /** An offset counts from the end until its output has sent something. A single output is read as the first. */
  #outputs = [0, 1].map(() => ({ offset: -TAIL_BYTES, decoder: new TextDecoder() }));

  /** Is true once the server has left out some output, at the start or between two connections. */
  incomplete = false;

  /** @param {number} [attempt] is chosen by the server if it is absent @param {'both' | 'stdout' | 'stderr'} source */
  constructor({ job, tenant, group, index }, attempt, source) {
    this.#route = path`jobs/${job}/tasks/${group}/${index}/output/chunks`;
    this.#query = { tenant, attempt, ...(source === 'both' ? { interleave: true } : { source }) };
  }

  /** Opens a stream to the end of the attempt. @returns {Promise<AsyncIterable<string>>} */
  async follow(signal) {
    const [first, second] = this.#outputs;
    const offsets = { offset: first.offset, stderrOffset: this.#query.interleave && second.offset };
    return this.#texts(await request(this.#route, { ...this.#query, ...offsets, follow: true }, signal));
  }

  async* #texts(response) {
    for await (const { data = '', offset = 0, source } of events(response)) {
      const output = this.#outputs[Number(source === 'STDERR')];
      const bytes = Uint8Array.fromBase64(data);
      this.incomplete ||= offset > Math.max(0, output.offset);
      output.offset = offset + bytes.length;
      yield output.decoder.decode(bytes, { stream: true });
    }
  }

  /** Reads all that the node keeps. @returns {Promise<{blob: Blob, lostBytes: number}>} */
  async whole(signal) {
    const parts = [];
    const ends = new Map();
    for await (const { data = '', offset = 0, source } of events(await request(this.#route, this.#query, signal))) {
      parts.push(Uint8Array.fromBase64(data));
      ends.set(source, offset + parts.at(-1).length);
    }
    const blob = new Blob(parts);
    return { blob, lostBytes: sum([...ends.values()], (end) => end) - blob.size };
  }
}
