import { pages, path } from './api.js';
import { badge, errorBox, link, note, ownerLink, time, toolbar, update } from './dom.js';
import { shareOf } from './fabric-model.js';
import { count } from './format.js';
import { Table } from './table.js';
import { poll } from './timers.js';

const POLL_MS = 1_000;
const CHANGES_MAX = 10_000;

/** The allocations of a device, or of a node if none is named. @param {import('./main.js').Context} context */
export function historyView({ store, tenant, params: { node, device }, signal }) {
  const errors = errorBox();
  const summary = note();
  const table = new Table({
    Time: (change) => time(change.changed ?? change.created),
    State: (change) => badge(change.state),
    Owner: (change) => ownerLink(change, change.jobName),
    Task: ({ task }) => task && `${task.group}/${task.index}`,
    Tenant: (change) => change.tenant,
    ...(device && { Share: (change) => `${shareOf(change, Number(device)) / 10}%` }),
    Reason: (change) => change.reason,
  }, 'No allocations are recorded.');
  const [route, query] = device ? [path`nodes/${node}/devices/${device}/history`, {}] : ['history', { node }];
  const place = { node, ...(device && { device }) };
  let invalidations = 0;
  let shown;

  store.addEventListener('release', ({ detail }) => detail.node === node && invalidations++, { signal });
  store.addEventListener('replace', () => invalidations++, { signal });
  poll(POLL_MS, signal, errors, async () => {
    const version = [invalidations, ...store.allocationsOn(node).map(({ revision }) => revision)].join();
    if (version === shown) return;
    const known = store.nodes.get(node);
    const exists = known && (!device || known.devices.some(({ ordinal }) => String(ordinal) === device));
    let changes = [];
    for await (const page of pages(route, query, signal)) changes = changes.concat(page.changes).slice(-CHANGES_MAX);
    table.show(changes.reverse().sort((a, b) => b.revision - a.revision));
    update(summary, `Changes of allocations${tenant ? ` of tenant ${tenant}` : ''}, newest first.`,
      store.loaded && !exists && ' The cluster has no such node or device now.',
      changes.length === CHANGES_MAX && ` Only the newest ${count(CHANGES_MAX)} are shown.`);
    shown = version;
  });
  return [
    toolbar(['History of ', node, device && `, device ${device}`], link('Show on fabric', 'fabric', place)),
    summary,
    errors,
    table.element,
  ];
}
