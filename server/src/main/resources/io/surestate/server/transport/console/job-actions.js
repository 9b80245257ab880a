// What the caller may do with a job.
import { may } from './actions.js';
import { path } from './api.js';
import { plural } from './format.js';
import { waits } from './waiting.js';

/** The server redacts the jobs that a member may see, but neither change nor read the logs of. */
export const mayReadLogs = (context, job) => !job.redacted && may(context, 'Jobs/ReadOutput');

/** @param {import('./main.js').Context} context @returns {object[]} the descriptions for `actionButton` */
export function jobActions(context, job) {
  if (job.redacted) return [];
  const actions = job.status.finished ? [requeue(context, job)] : [hold(context, job), ...cancellations(context, job)];
  return actions.filter(Boolean).map((action) => ({ subject: job.name, query: { tenant: job.tenant }, ...action }));
}

function hold(context, job) {
  if (!may(context, 'Jobs/UpdateJob')) return undefined;
  const request = { route: path`jobs/${job.uid}:update`, body: { held: !job.held } };
  if (!job.held) return waits(job) && { ...request, label: 'Hold job', effect: 'It does not start until it is released.' };
  return (!job.status.heldByOperator || context.identity.role === 'ADMIN') && { ...request, label: 'Release job', effect: 'It returns to the queue.' };
}

function cancellations(context, job) {
  const { phase, array } = job.status;
  if (!may(context, 'Jobs/CancelJob') || phase === 'CANCELLING') return [];
  const common = { reason: true, danger: true };
  const whole = { ...common, route: path`jobs/${job.uid}:cancel` };
  if (!array) return [{ ...whole, label: 'Cancel job', effect: 'Its tasks are stopped, and it leaves the queue.' }];
  return [
    array.queued && array.active && {
      ...common, label: 'Cancel waiting elements', subject: `of ${job.name}`, route: 'jobs:cancel', body: { jobs: [`${job.uid}_[${array.queued}]`] },
      effect: `The elements that have no job yet are cancelled, which are now ${array.queued}. The active ones go on.`,
    },
    {
      ...whole, label: 'Cancel array',
      effect: `All its elements are cancelled${array.active ? `, also those that run. It has ${plural(array.active, 'active element')}` : ''}.`,
    },
  ];
}

function requeue(context, job) {
  const { role, principal } = context.identity;
  const repeatable = !job.status.array && !job.detailsPurged && !job.replicaOf && !job.origin && !job.regions;
  return repeatable && may(context, 'Jobs/RequeueJob') && (role === 'ADMIN' || principal === job.principal) && {
    label: 'Requeue job', effect: 'It returns to the queue, and runs again under the same id.',
    route: path`jobs/${job.uid}:requeue`, body: { includeFinished: true },
  };
}
