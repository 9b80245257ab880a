import { badge, clipped, errorBox, h, labelled, loading, meter, nodeLink, remember, spacer, toolbar, update } from './dom.js';
import { failingNodes } from './failing-nodes.js';
import { bytes, count, plural, tally } from './format.js';
import { conditionsOf, isDown, nodeState } from './node-health.js';
import { followUsage } from './node-usage.js';
import { keyed, Table } from './table.js';

function allocatedColumn(resource, text) {
  return keyed((node) => node[resource]?.allocated / node[resource]?.total, ({ down, [resource]: { allocated, total } = {} }) =>
    total > 0 && meter(allocated, total, `${text(allocated)} of ${text(total)}`, down ? 'muted' : ''));
}

export const nodeRow = ({ name, domain, status }, usage) => ({
  name,
  domain,
  state: nodeState(status, usage?.allocations),
  down: isDown(status),
  conditions: [...new Set(conditionsOf(status, usage?.allocations).map(({ condition }) => condition))].join(', '),
  ...usage,
});

/** Its rows are those of `nodeRow`. @param {import('./main.js').Context} context */
export const nodeTable = ({ topology }) => new Table({
  'Name': keyed((node) => node.name, (node) => nodeLink(node.name)),
  'State': keyed((node) => node.state, (node) => badge(node.state)),
  'Domain': keyed((node) => topology.nameOf(node.domain), (node) => topology.link(node.domain)),
  'Devices allocated': allocatedColumn('devices', count),
  'CPU cores': allocatedColumn('cores', count),
  'Memory': allocatedColumn('memory', bytes),
  'Conditions': keyed((node) => node.conditions, (node) => clipped(node.conditions)),
}, 'No nodes match.');

/** @param {import('./main.js').Context} context */
export function nodesView(context) {
  const { store, topology, params, signal } = context;
  const [usageErrors, topologyErrors] = [errorBox(), errorBox()];
  const summary = loading();
  const filter = h('input', { id: 'filter', type: 'search', placeholder: 'Name, state or domain', value: params.filter ?? '' });
  const table = nodeTable(context);
  const usageOf = followUsage(context, usageErrors, refresh);

  function refresh() {
    if (!store.loaded) return;
    const text = filter.value.trim().toLowerCase();
    const shown = [...store.nodes.values()].map((node) => nodeRow(node, usageOf(node)))
      .filter(({ name, state, domain, conditions }) =>
        [name, state, domain, topology.nameOf(domain), conditions].join(' ').toLowerCase().includes(text))
      .sort((a, b) => !a.conditions - !b.conditions);
    table.show(shown);
    update(summary, [plural(shown.length, 'node'), tally(shown, (node) => node.state)].filter(Boolean).join(': '));
  }

  filter.oninput = () => {
    remember({ filter: filter.value });
    refresh();
  };
  topology.follow('names', signal, topologyErrors, refresh);
  store.subscribe(signal, refresh);
  return [
    toolbar('Nodes', summary, spacer(), labelled('Filter', filter)), usageErrors, topologyErrors, ...failingNodes(signal), table.element,
  ];
}
