// What is allocated of each node.
import { list } from './api.js';
import { sum } from './format.js';
import { quantity } from './quantity.js';
import { capacity, claimed, occupies } from './resources.js';
import { pace, poll } from './timers.js';

export const NODES_PER_SECOND = 50;

/** Reads the server's figures for all nodes again and again, and gives the listener each list. */
function pollUsage(signal, errors, listener) {
  let nodes = [];
  poll(() => pace(nodes.length, NODES_PER_SECOND), signal, errors, async () => {
    nodes = await list('nodes', 'nodes', { withoutHardware: true }, signal);
    listener(nodes);
  });
}

function fromAllocations(node, allocations) {
  const held = allocations.filter(occupies);
  const of = (total, amount) => ({ total, allocated: sum(held, amount) });
  return {
    allocations: allocations.length,
    devices: of(node.devices.length, (allocation) => claimed(allocation).devices),
    cores: of(node.cores, (allocation) => claimed(allocation).cores),
    memory: of(node.memory, ({ claim }) => quantity(claim?.memory)),
  };
}

/**
 * The watch has all allocations, unless the caller is confined to a tenant. Only then does this ask the server.
 * @param {import('./main.js').Context} context
 * @returns {(node: import('./store.js').FabricNode) => ReturnType<typeof capacity> | undefined}
 */
export function followUsage({ store, tenant, signal }, errors, listener) {
  if (!tenant) return (node) => fromAllocations(node, store.allocationsOn(node.name));
  let byName = new Map();
  pollUsage(signal, errors, (nodes) => {
    byName = new Map(nodes.map((node) => [node.name, capacity(node)]));
    listener();
  });
  return (node) => byName.get(node.name);
}
