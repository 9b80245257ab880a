// What the tasks of a job use, beside what they request.
import { meter } from './dom.js';
import { bytes, count, energy, percent } from './format.js';
import { millis, quantity } from './quantity.js';
import { keyed, numeric } from './table.js';

/**
 * The figures of one task: from its latest sample while it runs, else over its whole run.
 * @param {object} job @param {object} task @param {object} [live]
 */
export function measured(job, task, live) {
  const total = live?.total ?? task.usage;
  if (!total) return {};
  const { cpu, memory } = job.groups.find((group) => group.name === task.group)?.resources ?? {};
  const ran = Date.parse(task.finished) - Date.parse(task.started);
  const deviceUseMilli = live ? live.deviceUseMilli : total.deviceMeasured && (total.deviceUseMilli ?? 0);
  return {
    cores: live ? quantity(live.cpu) : ran > 0 ? millis(total.cpuTime) / ran : undefined,
    coresRequested: quantity(cpu),
    memory: total.memoryPeak && quantity(total.memoryPeak),
    memoryRequested: quantity(memory),
    deviceUse: deviceUseMilli === undefined ? undefined : deviceUseMilli / 1000,
    joules: Number(total.energyJoules ?? 0) + Number(total.cpuEnergyJoules ?? 0) || undefined,
  };
}

function ofRequest(used, requested, text) {
  return used !== undefined && (requested ? meter(used, requested, `${text(used)} of ${text(requested)}`) : text(used));
}

/** Columns for rows that have the result of `measured` as `use`. */
export const USAGE_COLUMNS = {
  'CPU cores': keyed(({ use }) => use.cores, ({ use }) => ofRequest(use.cores, use.coresRequested, count)),
  'Peak memory': keyed(({ use }) => use.memory, ({ use }) => ofRequest(use.memory, use.memoryRequested, bytes)),
  'Device use': keyed(({ use }) => use.deviceUse,
    ({ use }) => use.deviceUse !== undefined && meter(use.deviceUse, 1, percent(use.deviceUse))),
  'Energy': numeric(({ use }) => use.joules, energy),
};
