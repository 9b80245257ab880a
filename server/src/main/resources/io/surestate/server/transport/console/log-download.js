import { h, update } from './dom.js';
import { bytes } from './format.js';
import { problem } from './log-problems.js';

/** The browser has this long to begin saving the file. */
const URL_KEPT_MS = 60_000;

/**
 * A button that saves a whole log. A link would not do, since it cannot carry the caller's token.
 * @param {() => import('./log-source.js').LogSource} source @param {() => string[]} nameParts
 */
export function logDownload(source, nameParts, signal) {
  const result = h('span', { className: 'muted', role: 'status' });

  async function download() {
    const name = `${nameParts().filter(Boolean).join('-')}.log`;
    update(result, 'Downloading…');
    try {
      const { blob, lostBytes } = await source().whole(signal);
      const href = URL.createObjectURL(blob);
      h('a', { href, download: name }).click();
      setTimeout(() => URL.revokeObjectURL(href), URL_KEPT_MS);
      update(result, lostBytes > 0 && `${name} lacks the first ${bytes(lostBytes)}, which the node no longer keeps.`);
    } catch (error) {
      update(result, problem(error, 'There is no log to download.'));
    }
  }

  return [result, h('button', { id: 'download', onclick: download }, 'Download')];
}
