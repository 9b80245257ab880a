import { get } from './api.js';
import { errorBox, h, jobLink, meter, nodeLink, note, section, update } from './dom.js';
import { count, percent } from './format.js';
import { keyed, Table } from './table.js';
import { poll } from './timers.js';

const CAUSES = {
  WORK: 'Work',
  START_UP: 'Start-up',
  STALL: 'Stall',
  LOST_WORK: 'Work lost since the last checkpoint',
  SPARE: 'Spare',
  DOWN: 'Down or in repair',
  SWITCHED_OFF: 'Switched off',
  HELD_BACK: 'Held back for a reservation or budget',
  FREE_WHILE_WAITING: 'Free while jobs waited',
  FRAGMENTATION: '… of which fragmentation',
  NO_DEMAND: 'No demand',
  LOST_NODE: 'Waiting for a lost node',
};
const FAULTS = ['STALL', 'LOST_WORK', 'DOWN', 'LOST_NODE'];
const NAMES_MAX = 3;
/** A statement may take the leader seconds. */
const RELOAD_MS = 300_000;

const links = (shares = [], toLink) => shares.flatMap((share, at) => [at ? ', ' : '', toLink(share)]);

/** A bar chart of what became of the device time of a period. */
export function lossesChart() {
  const errors = errorBox();
  const caveat = note('');
  let capacity = 0;
  const hours = (loss) => loss.deviceHours ?? 0;
  const table = new Table({
    'Cause': (loss) => CAUSES[loss.cause] ?? loss.cause,
    'Device-hours': keyed(hours, (loss) => meter(hours(loss), capacity, `${count(hours(loss))} (${percent(hours(loss) / capacity)})`,
      FAULTS.includes(loss.cause) ? 'bad' : '')),
    'Jobs': (loss) => links(loss.jobs, (job) => (job.uid ? jobLink(job) : job.name)),
    'Nodes': (loss) => links(loss.nodes, (node) => nodeLink(node.name)),
  }, 'No devices in this period.');

  /** Shows the period that a function gives, until the signal aborts. */
  function follow(period, signal) {
    poll(RELOAD_MS, signal, errors, async () => {
      const { startMillis, endMillis } = period();
      const statement = await get('losses', { startMillis, endMillis, limit: NAMES_MAX }, signal);
      capacity = statement.capacityDeviceHours;
      const withPart = (loss) => (loss.cause === 'FREE_WHILE_WAITING' && statement.fragmentation ? [loss, statement.fragmentation] : loss);
      table.show(capacity ? statement.causes.flatMap(withPart) : []);
      update(caveat, statement.incomplete ? 'Some history of this period is missing, so its time has a wrong cause.' : '');
    });
  }

  return { follow, element: section('Causes of device time', errors, h('div', { className: 'losses' }, table.element), caveat) };
}
