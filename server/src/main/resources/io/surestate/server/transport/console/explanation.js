// What `ssctl job explain` tells about a job that waits.
import { facts, h, loading, panel, update } from './dom.js';
import { count, withLocalTimes } from './format.js';
import { numeric, Table } from './table.js';
import { expectedStart, forecastAge } from './waiting.js';

/** @returns {{element: HTMLElement, show: (explanation?: object) => void}} hidden without an explanation */
export function explanationPanel() {
  const summary = h('div', {});
  const constraints = new Table({
    'Constraint': ({ constraint, binding }) => (binding ? h('strong', {}, `${constraint} (binding)`) : constraint),
    'Group': (effect) => effect.group,
    'A node needs': (effect) => effect.detail,
    'Nodes excluded': numeric((effect) => effect.excludedNodes),
  }, 'No constraint excludes a node.');
  const element = Object.assign(panel(h('h2', {}, 'Why it waits'), summary, constraints.element), { hidden: true });
  element.classList.add('notice');

  function show(explanation) {
    element.hidden = !explanation;
    if (!explanation) return;
    update(summary, facts({
      'Reason': withLocalTimes(explanation.reason),
      'What would help': withLocalTimes(explanation.suggestion),
      'Waits for': explanation.waitsFor?.map((what) => h('div', {}, withLocalTimes(what))),
      'Position': explanation.position && `${count(explanation.position)} in the queue`,
      'Expected start': explanation.partial ? loading() : expectedStart(explanation),
      'Queue as of': forecastAge(explanation),
    }));
    const effects = explanation.constraints ?? [];
    constraints.element.hidden = !effects.length;
    constraints.show(effects.map((effect) => ({ ...effect, binding: effect.constraint === explanation.bindingConstraint })));
  }
  return { element, show };
}
