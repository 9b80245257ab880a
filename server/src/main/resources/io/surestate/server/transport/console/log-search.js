import { h, update } from './dom.js';

/**
 * A field and buttons that search a log. Enter finds the next match, and with Shift the previous one.
 * @param {(text: string, backwards: boolean) => boolean} find
 */
export function logSearch(find, signal) {
  const result = h('span', { id: 'found', className: 'muted', role: 'status' });
  const field = h('input', { id: 'find', type: 'search', placeholder: 'Find in the log', ariaLabel: 'Find in the log' });
  const search = (backwards) => update(result, field.value && !find(field.value, backwards) && 'No loaded line has this text.');
  field.oninput = () => update(result);
  field.onkeydown = (event) => {
    if (event.key === 'Enter') search(event.shiftKey);
  };
  // The browser's own search would see only the lines on the screen.
  addEventListener('keydown', (event) => {
    if (event.key !== 'f' || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    field.focus();
    field.select();
  }, { signal });
  return [
    field,
    h('button', { id: 'previous', onclick: () => search(true) }, 'Previous'),
    h('button', { id: 'next', onclick: () => search(false) }, 'Next'),
    result,
  ];
}
