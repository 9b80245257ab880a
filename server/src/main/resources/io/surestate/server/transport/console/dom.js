// Builds elements. Strings always become text nodes, never markup.
import { count, printable, sentence } from './format.js';

/** @typedef {Node | string | number | false | null | undefined | Child[]} Child */

const PAGE_ROWS = 50;
const TONES = {
  good: ['RUNNING', 'SUCCEEDED', 'READY', 'BOUND', 'LEADER', 'FOLLOWER', 'LIVE', 'FOLLOWING'],
  bad: ['FAILED', 'FAILING', 'LOST', 'UNREACHABLE', 'RECONNECTING'],
  muted: ['CANCELLED', 'RELEASED', 'REMOVED', 'PLANNED', 'END_OF_OUTPUT'],
};

/** @param {string} tag @param {object} properties @param {...Child} children */
export function h(tag, properties, ...children) {
  const element = document.createElement(tag);
  for (const child of children.flat(Infinity)) {
    if (child || child === 0) element.append(child instanceof Node ? child : printable(String(child)));
  }
  return Object.assign(element, properties);
}

/** Replaces the content if it differs, and keeps the focus on the same link or button. */
export function update(parent, ...children) {
  const next = [...h('div', {}, children).childNodes];
  const current = parent.childNodes;
  if (next.length === current.length && next.every((node, i) => node.isEqualNode(current[i]))) return;
  const controls = () => [...parent.querySelectorAll('a, button')];
  const focused = document.activeElement;
  const position = controls().indexOf(focused);
  parent.replaceChildren(...next);
  if (position < 0) return;
  [controls()[position], ...controls()].find((control) => control?.isEqualNode(focused))?.focus({ preventScroll: true });
}

export const href = (view, params) => `#${view}?${new URLSearchParams(params)}`;
export const link = (text, view, params) => h('a', { href: href(view, params) }, text);
export const jobLink = (job) => link(job.name, 'job', { job: job.uid, tenant: job.tenant });
export const nodeLink = (node) => node && link(node, 'fabric', { node });
export const note = (...text) => h('p', { className: 'muted' }, text);
export const stack = (...children) => h('div', { className: 'stack' }, children);
export const panel = (...children) => h('div', { className: 'panel stack' }, children);
export const toolbar = (title, ...controls) => h('div', { className: 'toolbar' }, h('h1', {}, title), controls);
export const spacer = () => h('span', { className: 'push' });
export const labelled = (text, control) => h('label', {}, text, control);
export const errorBox = (text) => h('p', { className: 'error', role: 'alert' }, text);
export const time = (instant) => instant && h('time', { title: instant }, new Date(instant).toLocaleString());

/** Links to the job of an allocation, or gives the name of one without a job. */
export function ownerLink({ task, tenant, name }, jobName) {
  return task ? jobLink({ name: jobName ?? task.jobUid, uid: task.jobUid, tenant }) : name;
}

export function badge(state = 'UNKNOWN') {
  const tone = Object.keys(TONES).find((key) => TONES[key].includes(state)) ?? 'warn';
  return h('span', { className: `badge ${tone}` }, sentence(state));
}

export function swatch(colour) {
  const element = h('span', { className: 'swatch' });
  element.style.background = colour;
  return element;
}

/** Keeps values in the address, so that Back and Reload restore them. */
export function remember(values) {
  const [view, query] = location.hash.slice(1).split('?');
  history.replaceState(null, '', href(view, { ...Object.fromEntries(new URLSearchParams(query)), ...values }));
}

/** A drop-down list whose value is kept in the address. @param {Record<string, string>} options labels by value */
export function choice(id, options, onchange) {
  const params = new URLSearchParams(location.hash.split('?')[1]);
  const select = h('select', { id }, Object.entries(options).map(
    ([value, label]) => h('option', { value, selected: value === params.get(id) }, label)));
  select.onchange = () => {
    remember({ [id]: select.value });
    onchange();
  };
  return select;
}

/** @param {Record<string, Child>} values empty ones are left out */
export function facts(values) {
  return h('dl', {}, Object.entries(values).map(
    ([name, value]) => (value || value === 0) && [h('dt', {}, name), h('dd', {}, value)]));
}

/** A table that shows one page of its rows. @template T */
export class Table {
  #columns;
  #empty;
  #rows = [];
  #page = 0;
  #body = h('tbody', {});
  #range = note();
  #previous = h('button', { onclick: () => this.#turnTo(this.#page - 1) }, 'Previous');
  #next = h('button', { onclick: () => this.#turnTo(this.#page + 1) }, 'Next');
  #pager = h('div', { className: 'toolbar', hidden: true }, this.#previous, this.#next, this.#range);
  /** @type {T[]} */
  visible = [];

  /** @param {Record<string, (row: T) => Child>} columns @param {string} empty shown without rows */
  constructor(columns, empty) {
    this.#columns = Object.values(columns);
    this.#empty = empty;
    const head = h('tr', {}, Object.keys(columns).map((name) => h('th', { scope: 'col' }, name)));
    this.element = stack(this.#pager, h('table', {}, h('thead', {}, head), this.#body));
  }

  /** @param {T[]} rows */
  show(rows) {
    this.#rows = rows;
    this.#turnTo(this.#page);
  }

  #turnTo(page) {
    const last = Math.max(0, Math.ceil(this.#rows.length / PAGE_ROWS) - 1);
    this.#page = Math.min(page, last);
    const first = this.#page * PAGE_ROWS;
    this.visible = this.#rows.slice(first, first + PAGE_ROWS);
    this.#pager.hidden = last === 0;
    this.#previous.disabled = this.#page === 0;
    this.#next.disabled = this.#page === last;
    update(this.#range, `${count(first + 1)} to ${count(first + this.visible.length)} of ${count(this.#rows.length)}`);
    update(this.#body, this.visible.length
      ? this.visible.map((row) => h('tr', {}, this.#columns.map((cell) => h('td', {}, cell(row)))))
      : h('tr', {}, h('td', { colSpan: this.#columns.length, className: 'muted' }, this.#empty)));
  }
}
