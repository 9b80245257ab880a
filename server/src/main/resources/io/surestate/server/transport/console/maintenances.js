// What the console says about rolling maintenances.
import { age, badge, link, meter, time } from './dom.js';
import { count, plural, sum, withLocalTimes } from './format.js';
import { Table } from './table.js';

const batchesOf = ({ status }) => status.batches ?? [];
const isUnavailable = ({ phase }) => phase !== 'PENDING' && phase !== 'DONE';

export const isUnfinished = ({ status: { phase } }) => phase !== 'COMPLETED' && phase !== 'CANCELLED';
export const phaseOf = (maintenance) => (maintenance.cancelled && isUnfinished(maintenance) ? 'CANCELLING' : maintenance.status.phase);

/** Returns the severity, the name and the detail of an alert, if the maintenance has stopped or has no end in sight. */
export function holdUpOf(maintenance) {
  const { phase, message, expectedEnd } = maintenance.status;
  const waiting = batchesOf(maintenance).filter((batch) => batch.message && batch.phase !== 'DONE');
  const batch = waiting.find(isUnavailable) ?? waiting[0];
  const detail = message ?? (batch && `${batch.name}: ${batch.message}`);
  if (phase === 'FAILED') return ['CRITICAL', 'Maintenance failed', detail];
  if (phase === 'PAUSED') return ['WARNING', 'Maintenance paused', maintenance.reason];
  return phase === 'RUNNING' && (message || (!expectedEnd && batch)) ? ['WARNING', 'Maintenance held up', detail] : undefined;
}

/** Counts the nodes of the batches that are back in service, as `ssctl maintenance status` does. */
export function progressOf(maintenance) {
  const batches = batchesOf(maintenance);
  const updated = sum(batches.filter(({ phase }) => phase === 'DONE'), ({ nodes, missed = [] }) => nodes.length - missed.length);
  const all = sum(batches, ({ nodes }) => nodes.length);
  return meter(updated, all, `${count(updated)} of ${plural(all, 'node')}`);
}

export function unavailableOf(maintenance) {
  return isUnfinished(maintenance) && `${batchesOf(maintenance).filter(isUnavailable).length} of at most ${maintenance.maxUnavailable}`;
}

export const endOf = ({ status: { finished, expectedEnd } }) => time(finished) ?? (expectedEnd ? [age(expectedEnd), ' (roughly)'] : 'Unknown');

export const maintenanceTable = () => new Table({
  'Maintenance': ({ name }) => link(name, 'maintenance', { maintenance: name }),
  'Phase': (maintenance) => badge(phaseOf(maintenance)),
  'Updated': progressOf,
  'Batches out of service': unavailableOf,
  'End': endOf,
  'Message': (maintenance) => withLocalTimes(holdUpOf(maintenance)?.[2] ?? maintenance.status.message),
}, 'There is no maintenance. Start one with “ssctl maintenance start”.');
