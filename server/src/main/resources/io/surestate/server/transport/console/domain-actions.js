// What an operator can do with all nodes of a domain. Each action is one request, so no job moves from one of them to another.
import { plural } from './format.js';

const DEADLINE = { id: 'deadline', label: 'Deadline, after which jobs that fit nowhere else are stopped (optional)', placeholder: 'Such as 2h' };
const WINDOW = [
  { id: 'name', label: 'Name', required: true, placeholder: 'firmware' },
  { id: 'start', label: 'Start, in your time zone (without one, it begins at once)', type: 'datetime-local' },
  { id: 'duration', label: 'Duration', required: true, placeholder: 'Such as 4h' },
  { id: 'tenants', label: 'Tenants that may use it (without any, it is for maintenance)', placeholder: 'vision, speech' },
];

/** @param {string} subject names the domain @param {import('./store.js').FabricNode[]} members */
export function domainActions(path, subject, members) {
  // Below feature level 14 a node has only its cordon.
  const drained = members.filter(({ status: { closures, cordon } }) =>
    closures?.some(({ owner, drain }) => drain && owner === path) ?? cordon?.drain);
  const reservation = ({ start, tenants, ...window }) =>
    ({ ...window, nodes: [path], start: start && new Date(start).toISOString(), tenants: tenants?.split(/[\s,]+/).filter(Boolean) });
  return [
    {
      label: 'Reserve', subject, route: 'resources:apply', fields: WINDOW,
      effect: 'Other jobs start on its nodes only if they end before the window. Those that still run when it begins are preempted.',
      // With the revision 0, the server refuses to replace a reservation of the same name.
      body: (values) => ({ resources: [{ reservation: reservation(values), expectedRevision: 0 }] }),
    },
    drained.length > 0 && {
      label: 'Undrain', subject, route: 'nodes:undrain', body: { nodes: [path] },
      effect: `Jobs can be placed on its ${plural(drained.length, 'drained node')} again, except those that something else keeps closed.`,
    },
    drained.length < members.length && {
      label: 'Drain', subject, route: 'nodes:drain', body: { nodes: [path] }, reason: true, fields: [DEADLINE], danger: true,
      effect: `Its ${plural(members.length, 'node')} are cordoned, and their jobs are stopped and restarted on other nodes.`,
    },
  ].filter(Boolean);
}
