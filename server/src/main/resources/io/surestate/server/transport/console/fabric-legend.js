// The legend of the fabric. Its headings are the columns of the table of domains.
import { h, link, swatch } from './dom.js';
import { count, plural, sum } from './format.js';

const figure = (categories) => {
  const [devices, nodes] = ['devices', 'nodes'].map((field) => sum(categories, (category) => category[field]));
  const parts = [(devices || !nodes) && count(devices), nodes && plural(nodes, 'node')];
  return h('span', { className: 'push muted' }, parts.filter(Boolean).join(' + '));
};

/** @param {import('./fabric-colours.js').Category[]} legend @param {(key: string) => void} findNext */
export function legendItems(legend, findNext) {
  const item = (category, className) => h('li', { className },
    swatch(category.colour),
    category.job
      ? link(category.label, 'fabric', { job: category.job, colour: 'job' })
      : h('button', { title: 'Go to the next such node', value: category.key, onclick: () => findNext(category.key) }, category.label),
    figure([category]));
  return [...Map.groupBy(legend, (category) => category.group)].map(([group, own]) =>
    (own.length === 1 && own[0].label === group
      ? item(own[0], 'group')
      : [h('li', { className: 'group' }, group, figure(own)), own.map((category) => item(category, 'part'))]));
}

/** Explains the frames and labels that some blocks have. @param {import('./fabric-labels.js').Label[]} labels */
export function markItems(labels) {
  return Object.entries({ down: 'Has a node down', due: 'Due for service' }).map(([mark, text]) => {
    const marked = labels.filter((label) => label[mark]).length;
    return marked > 0 && h('li', {}, h('span', { className: `mark ${mark}-mark` }), text,
      h('span', { className: 'push muted' }, plural(marked, 'domain')));
  });
}
