import { list } from './api.js';
import { badge, clipped, errorBox, h, labelled, meter, nodeLink, note, remember, spacer, toolbar, update } from './dom.js';
import { failingNodes } from './failing-nodes.js';
import { bytes, count, plural, tally } from './format.js';
import { conditionsOf, nodeState } from './node-health.js';
import { capacity } from './resources.js';
import { keyed, Table } from './table.js';
import { poll } from './timers.js';

const POLL_MS = 3_000;

function allocatedColumn(resource, text) {
  return keyed((node) => node[resource].allocated / node[resource].total, ({ [resource]: { allocated, total } }) =>
    total > 0 && meter(allocated, total, `${text(allocated)} of ${text(total)}`));
}

const row = (node) => ({
  name: node.name,
  state: nodeState(node.status),
  domain: node.spec?.domains?.map((domain) => domain.name).join(' / ') ?? '',
  conditions: [...new Set(conditionsOf(node.status).map(({ condition }) => condition))].join(', '),
  ...capacity(node),
});

/** @param {import('./main.js').Context} context */
export function nodesView({ params, signal }) {
  const errors = errorBox();
  const summary = note('Loading…');
  const filter = h('input', { id: 'filter', type: 'search', placeholder: 'Name, state or domain', value: params.filter ?? '' });
  const table = new Table({
    'Name': keyed((node) => node.name, (node) => nodeLink(node.name)),
    'State': keyed((node) => node.state, (node) => badge(node.state)),
    'Domain': keyed((node) => node.domain, (node) => node.domain),
    'Devices allocated': allocatedColumn('devices', count),
    'CPU cores': allocatedColumn('cores', count),
    'Memory': allocatedColumn('memory', bytes),
    'Conditions': keyed((node) => node.conditions, (node) => clipped(node.conditions)),
  }, 'No nodes match.');
  let nodes = [];

  function refresh() {
    const text = filter.value.trim().toLowerCase();
    const shown = nodes.filter(({ name, state, domain, conditions }) =>
      [name, state, domain, conditions].join(' ').toLowerCase().includes(text));
    table.show(shown);
    update(summary, [plural(shown.length, 'node'), tally(shown, (node) => node.state)].filter(Boolean).join(': '));
  }

  filter.oninput = () => {
    remember({ filter: filter.value });
    refresh();
  };
  poll(POLL_MS, signal, errors, async () => {
    nodes = (await list('nodes', 'nodes', {}, signal)).items.map(row).sort((a, b) => !a.conditions - !b.conditions);
    refresh();
  });
  return [toolbar('Nodes', summary, spacer(), labelled('Filter', filter)), errors, ...failingNodes(signal), table.element];
}
