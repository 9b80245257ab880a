// What the page of a job says about it as a whole, and about each of its roles.
import { facts, h, jobLink, link, someOf, tenantLink, time } from './dom.js';
import { bytes, plural, tally, withLocalTimes } from './format.js';
import { describeArray, ownerOf, slurmId, slurmName } from './job-columns.js';
import { requested, taskCount } from './resources.js';
import { numeric, Table } from './table.js';
import { waits } from './waiting.js';

const quoted = (word) => (/^[\w./=:-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** The command of a job of `sbatch` has the settings of its supervisor, and after them the script and its arguments. */
function describeCommand({ command = [], withheld }) {
  const [script, ...rest] = command[0] === 'surestate-batch' ? command.slice(command.indexOf('--') + 1) : [];
  return [script ? [h('pre', { className: 'script' }, script), h('code', {}, rest.map(quoted).join(' '))] : h('code', {}, command.map(quoted).join(' ')), withheld && ' (only its owner and admins see the rest)'];
}

function describeRequest(job) {
  const { devices, cores, memory } = requested(job);
  return [plural(devices, 'device'), plural(cores, 'core'), memory && `${bytes(memory)} of memory`].filter(Boolean).join(', ');
}

function describeSplit({ split, domains, fewestDomains }) {
  return split ? `Yes, over ${domains.length} domains where ${fewestDomains} could hold it` : 'No';
}

/** Links to the elements of a list such as `3,7-9`. A range leads to its first element. */
function elementLinks({ uid, tenant }, indices) {
  return someOf(indices.split(',').map((part) => link(part, 'job', { job: `${uid}_${parseInt(part, 10)}`, tenant })));
}

function arrayFacts(job) {
  const { array } = job.status;
  return array && {
    'Elements': [job.array.indices, job.array.maxRunning && `, ${job.array.maxRunning} at a time`],
    'Progress': describeArray(array),
    'Waiting elements': array.queued,
    'Failed or cancelled': array.unsuccessful && elementLinks(job, array.unsuccessful),
  };
}

/** @param {import('./topology.js').Topology} topology */
export function jobFacts(job, topology) {
  const { status, tenant, element, replicaOf, placement } = job;
  return facts({
    'Note': !waits(job) && withLocalTimes(job.pendingReason),
    'Reason': withLocalTimes(status.reason),
    'Region': status.routing?.region,
    'Sent by region': job.origin?.region,
    'Tenant': tenantLink(tenant),
    'Slurm job id': slurmId(job),
    'Slurm job name': slurmName(job),
    ...arrayFacts(job),
    'Array': element && jobLink({ name: element.arrayName, uid: element.arrayUid, tenant }),
    'Service': replicaOf && [link(replicaOf.service, 'service', { service: replicaOf.service, tenant }), `, version ${replicaOf.version}`],
    'Submitted': [time(job.created), job.principal && ` by ${ownerOf(job)}`],
    'Parent job': job.parent && jobLink({ ...job.parent, tenant }),
    'Started': time(status.started),
    'Finished': time(status.finished),
    [status.array ? 'Request of each' : 'Request']: `${plural(taskCount(job), 'task')}, ${describeRequest(job)}`,
    'Tasks': !status.array && tally(job.tasks ?? [], (task) => task.state),
    'Domains': placement?.domains.map((domain) => h('div', {}, topology.link(domain.path) ?? 'None', ` (${plural(domain.nodes, 'node')})`)),
    'Split': placement?.fewestDomains && describeSplit(placement),
    'Class': job.class,
    'QOS': job.qos,
    'Time limit': job.timeLimit,
    'Priority': job.priority,
    'Attempt': !status.array && status.attempt,
    'Labels': Object.entries(job.labels ?? {}).map(([key, value]) => `${key}=${value}`).join(', '),
    'Command': job.groups.length === 1 && describeCommand(job.groups[0]),
  });
}

/** Its rows are those of `rolesOf`. Each leads to the job's page with only the tasks and events of that role. */
export const roleTable = (params) => new Table({
  'Role': ({ name }) => link(name, 'job', { job: params.job, tenant: params.tenant ?? '', role: name }),
  'Wanted': numeric((role) => taskCount({ groups: [role] })),
  'Minimum': numeric((role) => role.minCount),
  'Tasks': (role) => tally(role.tasks, (task) => task.state),
  'Each task': (role) => describeRequest({ groups: [{ ...role, count: 1, targetCount: 1 }] }),
  'After a failure': (role) => (role.restart === 'TASK' ? 'The task restarts alone' : 'The job restarts'),
  'Command': describeCommand,
}, 'The job has no such role.');

export const rolesOf = ({ groups, tasks = [] }) => groups.map((group) => ({ ...group, tasks: tasks.filter((task) => task.group === group.name) }));
