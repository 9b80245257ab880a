// Only the page of logs imports this module, and with it xterm.js and its style sheet.
import { h } from './dom.js';
import { dropIntrusiveCodes } from './terminal-codes.js';
import { terminalDocument } from './terminal-document.js';
import { themeColour } from './theme.js';
import { FitAddon } from './xterm-fit.js';
import { SearchAddon } from './xterm-search.js';
import { Terminal } from './xterm.js';

await new Promise((onload, onerror) => document.head.append(h('link', { rel: 'stylesheet', href: 'terminal.css', onload, onerror })));

const KEYS = new Map([
  ['ArrowUp', (terminal) => terminal.scrollLines(-1)],
  ['ArrowDown', (terminal) => terminal.scrollLines(1)],
  ['PageUp', (terminal) => terminal.scrollPages(-1)],
  ['PageDown', (terminal) => terminal.scrollPages(1)],
  ['Home', (terminal) => terminal.scrollToTop()],
  ['End', (terminal) => terminal.scrollToBottom()],
  ['Control+a', (terminal) => terminal.selectAll()],
]);

const theme = () => ({
  background: themeColour('panel'),
  foreground: themeColour('text'),
  selectionBackground: themeColour('reserved'),
  selectionInactiveBackground: themeColour('reserved'),
});

/** A terminal that takes no input and sends nothing. It scrolls with its text unless the user has scrolled up. */
export class LogTerminal {
  #terminal;
  #fit = new FitAddon();
  #search = new SearchAddon();

  /** @param {HTMLElement} parent is filled until the signal aborts @param {number} linesMax are kept above the screen */
  constructor(parent, linesMax, signal) {
    Terminal.strings.promptLabel = 'Task output';
    this.#terminal = new Terminal({
      convertEol: true,
      disableStdin: true,
      documentOverride: terminalDocument(signal),
      fontFamily: 'ui-monospace, monospace',
      fontSize: 13,
      lineHeight: 1.2,
      logLevel: 'off',
      minimumContrastRatio: 4.5,
      reflowCursorLine: true,
      screenReaderMode: true,
      scrollback: linesMax,
      scrollOnEraseInDisplay: true,
      theme: theme(),
    });
    this.#terminal.loadAddon(this.#fit);
    this.#terminal.loadAddon(this.#search);
    this.#terminal.attachCustomKeyEventHandler((event) => this.#key(event));
    this.#terminal.open(parent);
    // This hides the cursor, with a code that the log itself may not use.
    this.#terminal.write('\x1b[?25l', () => dropIntrusiveCodes(this.#terminal.parser));
    this.#fit.fit();
    const sizes = new ResizeObserver(() => this.#resize());
    sizes.observe(parent);
    addEventListener('themechange', () => (this.#terminal.options.theme = theme()), { signal });
    signal.addEventListener('abort', () => {
      sizes.disconnect();
      this.#terminal.dispose();
    });
  }

  /** Is true once the oldest lines give way to new ones. */
  get full() {
    return this.#terminal.buffer.active.baseY >= this.#terminal.options.scrollback;
  }

  /** Resolves when the terminal has taken the text, so that a fast writer waits for it. */
  write(text) {
    return new Promise((resolve) => this.#terminal.write(text, resolve));
  }

  /** Selects and shows the next match in either direction, whatever its case. Returns whether there is one. */
  find(text, backwards) {
    return backwards ? this.#search.findPrevious(text) : this.#search.findNext(text);
  }

  /** Returns false to keep every key from the library, which would take Tab and the browser's shortcuts. */
  #key(event) {
    const action = KEYS.get(event.ctrlKey || event.metaKey ? `Control+${event.key}` : event.key);
    if (action && event.type === 'keydown') {
      event.preventDefault();
      action(this.#terminal);
    }
    return false;
  }

  /** The library clears the selection when the number of rows changes, as it does when a notice appears on the page. */
  #resize() {
    const terminal = this.#terminal;
    const { cols, buffer: { active: buffer } } = terminal;
    const range = terminal.getSelectionPosition();
    const first = range && terminal.registerMarker(range.start.y - buffer.baseY - buffer.cursorY);
    this.#fit.fit();
    if (first && !first.isDisposed && terminal.cols === cols) {
      terminal.select(range.start.x, first.line, (range.end.y - range.start.y) * cols + range.end.x - range.start.x);
    }
    first?.dispose();
  }
}
