import { get } from './api.js';
import { errorBox, h, nodeLink, section, update } from './dom.js';
import { numeric, Table } from './table.js';
import { poll } from './timers.js';

/** The server reads the history of many jobs for each answer. */
const RELOAD_MS = 600_000;
const FORBIDDEN = 403;

/** Shows the nodes that jobs fail on, if there are any and the caller is an operator. */
export function failingNodes(signal) {
  const container = h('div', { className: 'failing-nodes' });
  const errors = errorBox();
  const table = new Table({
    'Node': ({ node }) => nodeLink(node),
    'Attempts': numeric((row) => row.attempts),
    'Failed': numeric((row) => row.failures),
    'Expected elsewhere': numeric((row) => row.expectedFailures),
    'Users': numeric((row) => row.users),
    'Test it with': ({ node }) => h('code', {}, `ssctl node test ${node}`),
  }, '');

  poll(RELOAD_MS, signal, errors, async () => {
    const { nodes } = await get('failing-nodes', {}, signal).catch((error) => {
      if (error.status === FORBIDDEN) return { nodes: [] };
      throw error;
    });
    table.show(nodes);
    update(container, nodes.length ? section('Nodes that jobs fail on', table.element) : '');
  });
  return [errors, container];
}
