// A log is somebody else's text. It may move the cursor and colour itself, but not take over the terminal.

/** These control strings make links or redefine colours. Titles and the clipboard have no handler to begin with. */
const STRINGS = [4, 8, 10, 11, 12];

/** These control sequences repeat their work as often as they say, so a large count would freeze the page. */
const REPEATED = ['b', 'I', 'L', 'M', 'S', 'T', 'Z'];
const REPEATS_MAX = 1_000;
const ERASE_SCROLLBACK = 3;

/** Makes a terminal's parser drop those codes. A handler that returns true keeps a code from the terminal. */
export function dropIntrusiveCodes(parser) {
  const drop = () => true;
  for (const code of STRINGS) parser.registerOscHandler(code, drop);
  for (const final of REPEATED) parser.registerCsiHandler({ final }, ([times]) => times > REPEATS_MAX);
  // Private modes take the mouse from the selection, or switch to a screen without earlier lines.
  for (const final of ['h', 'l']) parser.registerCsiHandler({ prefix: '?', final }, drop);
  // A reset and an erased scrollback would lose earlier lines.
  parser.registerEscHandler({ final: 'c' }, drop);
  for (const prefix of ['', '?']) parser.registerCsiHandler({ prefix, final: 'J' }, ([part]) => part === ERASE_SCROLLBACK);
}
