// Builds elements. Strings always become text nodes, never markup.
import { count, duration, localTime, printable, sentence } from './format.js';

/** @typedef {Node | string | number | false | null | undefined | Child[]} Child */

const TONES = {
  good: ['RUNNING', 'SUCCEEDED', 'READY', 'BOUND', 'LEADER', 'FOLLOWER', 'LIVE', 'FOLLOWING', 'HEALTHY', 'LOCAL', 'REACHABLE',
    'COMPLETE', 'COMPLETED', 'DONE'],
  bad: ['FAILED', 'FAILING', 'LOST', 'UNREACHABLE', 'RECONNECTING', 'UNHEALTHY', 'CRITICAL', 'NODE_LOST', 'NODE_SUSPECTED', 'UNREADY'],
  muted: ['CANCELLED', 'RELEASED', 'REMOVED', 'PLANNED', 'NODE_PLANNED', 'END_OF_OUTPUT'],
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
export const nodeLink = (node) => node && link(node, 'node', { node });
export const tenantLink = (tenant) => tenant && link(tenant, 'tenant', { tenant });
export const note = (...text) => h('p', { className: 'muted' }, text);
export const stack = (...children) => h('div', { className: 'stack' }, children);
export const panel = (...children) => h('div', { className: 'panel stack' }, children);
export const toolbar = (title, ...controls) => h('div', { className: 'toolbar' }, h('h1', {}, title), controls);
export const spacer = () => h('span', { className: 'push' });
export const labelled = (text, control) => h('label', {}, text, control);
export const errorBox = (text) => h('p', { className: 'error', role: 'alert' }, text);
/** Shows why the object of a page cannot be read. If the server refuses it, the rest of the page is hidden. */
export const subjectErrorBox = () => h('p', { className: 'error subject', role: 'alert' });
export const loading = () => h('p', { className: 'muted loading' }, 'Loading…');
export const time = (instant) => instant && h('time', { title: instant }, localTime(instant));

/** How long ago, or in how long. */
export function age(instant, now = Date.now()) {
  if (!instant) return undefined;
  const ahead = Date.parse(instant) - now;
  return h('time', { title: localTime(instant) }, ahead > 0 ? `in ${duration(ahead)}` : duration(-ahead));
}

/** One line of a longer text, which is the tooltip. */
export const clipped = (text, full = text) => text && h('span', { className: 'clipped', title: printable(full) }, text);
export const section = (title, ...children) => h('section', { className: 'stack' }, h('h2', {}, title), children);
export const namedSection = (id, title, ...children) => Object.assign(section(title, children), { id });
export const hiddenSection = (id, title, ...children) => Object.assign(namedSection(id, title, children), { hidden: true });
export const columns = (...children) => h('div', { className: 'columns' }, children);

/** A bar that is filled by a part of a whole, with a text beside it. */
export function meter(part, whole, text, tone = '') {
  const fill = h('span', { className: tone });
  fill.style.width = `${whole > 0 ? Math.min(100, Math.round((100 * part) / whole)) : 0}%`;
  return h('span', { className: 'meter' }, h('span', { className: 'bar', ariaHidden: 'true' }, fill), text);
}

/** A headline figure. */
export const tile = (title, value, detail) =>
  h('div', { className: 'panel tile' }, h('span', { className: 'muted' }, title), h('strong', {}, value), detail);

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

/** Separates items by commas, and counts those beyond a maximum. */
export function someOf(items, most = Infinity) {
  return items.length > 0 && [items.slice(0, most).map((item, i) => [i > 0 && ', ', item]), items.length > most && ` and ${count(items.length - most)} more`];
}

/** Returns a value that `remember` has kept. */
export const remembered = (name) => new URLSearchParams(location.hash.split('?')[1]).get(name);

/** Keeps values in the address, so that Back and Reload restore them. */
export function remember(values) {
  const [view, query] = location.hash.slice(1).split('?');
  history.replaceState(null, '', href(view, { ...Object.fromEntries(new URLSearchParams(query)), ...values }));
}

/** A drop-down list whose value is kept in the address. @param {Record<string, string>} options labels by value */
export function choice(id, options, onchange) {
  const select = h('select', { id }, Object.entries(options).map(
    ([value, label]) => h('option', { value, selected: value === remembered(id) }, label)));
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
