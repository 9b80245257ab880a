import { get } from './api.js';
import { badge, clipped, errorBox, link, meter, section, toolbar } from './dom.js';
import { bytes, count, percent, sentence, watts } from './format.js';
import { millis, quantity } from './quantity.js';
import { keyed, numeric, Table } from './table.js';
import { poll } from './timers.js';

const POLL_MS = 3_000;

const nodesIn = (phase) => numeric(({ status }) => status[phase] ?? 0);
const membersIn = (topology) => ({ domain = {}, nodeSelector = [] }) =>
  [...Object.entries(domain).map(([level, name]) => `${level} ${topology.nameAt(level, name)}`), ...nodeSelector].join(', ') || 'All nodes';

function usedOf(read, text) {
  return keyed((row) => read(row)[0] / read(row)[1], (row) => {
    const [part, whole] = read(row);
    return meter(part, whole, `${text(part)} of ${text(whole)}`, part > whole ? 'bad' : '');
  });
}

/** @param {import('./main.js').Context} context */
export function poolsView({ topology, signal }) {
  const errors = errorBox();
  const members = membersIn(topology);
  const tables = {
    pool: new Table({
      'Pool': (pool) => pool.name,
      'Provider': (pool) => pool.provider ?? 'None',
      'Size': (pool) => `${count(pool.minimum)} to ${count(pool.maximum ?? pool.nodes?.length)}`,
      'Busy': nodesIn('busy'),
      'Idle': nodesIn('idle'),
      'Starting': nodesIn('starting'),
      'Stopping': nodesIn('stopping'),
      'Off': nodesIn('off'),
      'Idle waste': numeric(({ status }) => status.nodeTime && millis(status.wastedNodeTime) / millis(status.nodeTime), percent),
      'Cost': numeric(({ status }) => status.cost && Number(status.cost)),
      'Last error': ({ status }) => clipped(status.lastError),
    }, 'There are no node pools. Create one with “ssctl apply”.'),
    budget: new Table({
      'Budget': ({ name }) => link(name, 'budget', { budget: name }),
      'Covers': members,
      'Nodes': nodesIn('nodes'),
      'Charged': usedOf(({ status, limit, emergencyLimit }) =>
        [status.charged, status.cooling === 'FAULT' ? emergencyLimit : limit].map((each) => quantity(each)), watts),
      'Free': numeric(({ status }) => quantity(status.free), watts),
      'Cooling': ({ coolingUnit, status }) => coolingUnit && [badge(status.cooling ?? 'HEALTHY'), ' ', status.reason],
    }, 'There are no power budgets. Create one with “ssctl apply”.'),
    fabricpool: new Table({
      'Pool': (pool) => pool.name,
      'Type': (pool) => sentence(pool.type),
      'Covers': members,
      'Nodes': nodesIn('nodes'),
      'Allocated': usedOf(({ status, capacity }) => [quantity(status.allocated), quantity(capacity)], bytes),
    }, 'There are no fabric pools. Create one with “ssctl apply”.'),
  };

  poll(POLL_MS, signal, errors, async () => {
    const { resources = [] } = await get('resources', { kinds: Object.keys(tables).join() }, signal);
    if (resources.some((each) => (each.budget ?? each.fabricpool)?.domain) && !topology.summary.total) await topology.load(signal);
    for (const [kind, table] of Object.entries(tables)) {
      table.show(resources.filter((each) => each[kind]).map((each) => ({ status: {}, ...each[kind] })));
    }
  });
  return [
    toolbar('Pools and power'), errors, section('Node pools', tables.pool.element),
    section('Power budgets', tables.budget.element), section('Memory and storage pools', tables.fabricpool.element),
  ];
}
