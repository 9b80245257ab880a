// The jobs and the named allocations that hold some nodes.
import { ownerLink } from './dom.js';
import { hostRanges, sum } from './format.js';
import { JOB_COLUMNS, phaseOn } from './job-columns.js';
import { claimed, occupies } from './resources.js';
import { keyed, numeric, Table } from './table.js';

/** @typedef {{first: object, job?: object, nodes: string[], devices: number}} Holder first is one of its allocations */

/** Lists the holders of these nodes, the largest first. @returns {Holder[]} */
export function holdersOf(store, nodes) {
  const allocations = nodes.flatMap((node) => store.allocationsOn(node.name)).filter(occupies);
  return [...Map.groupBy(allocations, ({ task, tenant, name }) => task?.jobUid ?? `${tenant}/${name}`)]
    .map(([key, own]) => ({
      first: own[0],
      job: store.jobs.get(key),
      nodes: [...new Set(own.map(({ node }) => node))],
      devices: sum(own, (allocation) => claimed(allocation).devices),
    }))
    .sort((a, b) => b.nodes.length - a.nodes.length);
}

/** @param {Holder} holder */
export const holderLink = ({ first, job }) => ownerLink(first, job?.name);

const ofJob = ({ key, cell, className }) => ({ key: ({ job }) => job && key(job), cell: ({ job }) => job && cell(job), className });

/** Its rows are those of `holdersOf`. */
export const holderTable = (store, empty) => new Table({
  'Job id': ofJob(JOB_COLUMNS['Job id']),
  'Name': holderLink,
  'Tenant': ({ first }) => first.tenant,
  'Owner': ({ first, job }) => (job ?? first).principal,
  'Phase': ({ first, job, nodes }) => phaseOn(store, job?.status.phase ?? first.state, nodes),
  'Time': ofJob(JOB_COLUMNS.Time),
  'Limit': ofJob(JOB_COLUMNS.Limit),
  'Devices here': numeric((holder) => holder.devices),
  'Nodes here': keyed(({ nodes }) => nodes.length, ({ nodes }) => hostRanges(nodes)),
}, empty);
