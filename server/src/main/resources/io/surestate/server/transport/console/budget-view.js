// One power budget: the jobs that it is charged for, those that wait for it, and its nodes.
import { get, list, path } from './api.js';
import { badge, facts, h, jobLink, nodeLink, ownerLink, panel, section, subjectErrorBox, toolbar, update } from './dom.js';
import { watts } from './format.js';
import { nodeState } from './node-health.js';
import { NODES_PER_SECOND } from './node-usage.js';
import { quantity } from './quantity.js';
import { keyed, numeric, Table } from './table.js';
import { pace, poll } from './timers.js';
import { QUEUE_ENTRIES_MAX, queueInterval, shortReason } from './waiting.js';

/** @param {import('./main.js').Context} context */
export function budgetView({ store, params: { budget: name = '' }, signal }) {
  const errors = subjectErrorBox();
  const summary = h('div', {});
  const holders = new Table({
    Name: ([first]) => ownerLink(first, store.ownerName(first)),
    Tenant: ([first]) => first.tenant,
    Nodes: numeric((own) => new Set(own.map(({ node }) => node)).size),
    Allocations: numeric((own) => own.length),
  }, 'No job that you may see runs on its nodes.');
  const waiting = new Table({
    Name: jobLink,
    Tenant: (entry) => entry.tenant,
    Reason: (entry) => shortReason(entry.reason),
  }, 'No queued job waits for it.');
  const nodes = new Table({
    Name: keyed((node) => node.name, (node) => nodeLink(node.name)),
    State: (node) => badge(nodeState(node.status)),
    Allocations: numeric((node) => node.usage.allocations ?? 0),
  }, 'It covers no node.');
  let members = [];
  let queue;

  function showHolders() {
    const allocations = members.flatMap((node) => store.allocationsOn(node.name));
    const byOwner = Map.groupBy(allocations, ({ task, tenant, name: own }) => task?.jobUid ?? `${tenant}/${own}`);
    holders.show([...byOwner.values()].sort((a, b) => b.length - a.length));
  }

  store.addEventListener('change', showHolders, { signal });
  poll(() => Math.max(pace(members.length, NODES_PER_SECOND), queueInterval(queue)), signal, errors, async () => {
    const [{ budget }, covered, queued] = await Promise.all([
      get(path`resources/budget/${name}`, {}, signal),
      list('nodes', 'nodes', { budget: name, withoutHardware: true }, signal),
      get('queue', { limit: QUEUE_ENTRIES_MAX, allowPartial: true }, signal),
    ]);
    update(summary, figures(budget));
    members = covered;
    queue = queued;
    nodes.show(members);
    showHolders();
    waiting.show(queue.jobs.filter(({ reason }) => reason?.includes(`budget ${name}: `)));
  });
  return [
    toolbar(`Budget ${name}`), errors, panel(summary),
    ...Object.entries({ 'Jobs on its nodes': holders, 'Jobs that wait for it': waiting, 'Nodes': nodes })
      .map(([title, table]) => section(title, table.element)),
  ];
}

function figures({ limit, emergencyLimit, reserved, status = {} }) {
  const text = (amount) => watts(quantity(amount));
  return facts({
    'Limit': text(status.cooling === 'FAULT' ? emergencyLimit : limit),
    'Charged': text(status.charged),
    'Reserved': reserved && text(reserved),
    'Exceeded by': status.excess && text(status.excess),
    'Cooling': status.cooling && [badge(status.cooling), ' ', status.reason],
  });
}
