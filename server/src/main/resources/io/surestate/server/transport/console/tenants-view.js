import { get } from './api.js';
import { errorBox, h, meter, note, swatch, tenantLink, toolbar } from './dom.js';
import { bytes, count, percent, sum } from './format.js';
import { keyed, numeric, Table } from './table.js';
import { colourTenants, tenantColour } from './theme.js';
import { poll } from './timers.js';
import { queueInterval } from './waiting.js';

const amount = (resource, value) => (resource === 'memory' ? bytes(Number(value)) : count(value / 1000));
const isDevice = ({ resource }) => resource !== 'cpu' && resource !== 'memory';

/** Use beside the maximum, or else the guarantee. */
function quota({ resource, used, guaranteed, max }) {
  const limits = [Number(guaranteed) && `${amount(resource, guaranteed)} guaranteed`, max !== undefined && `${amount(resource, max)} at most`];
  const text = `${amount(resource, used)}${isDevice({ resource }) ? ` ${resource.toUpperCase()}` : ''}`;
  const whole = Number(max ?? guaranteed);
  return h('div', {}, whole ? meter(Number(used), whole, text) : text, whole > 0 && note(limits.filter(Boolean).join(', ')));
}

function quotaColumn(selects) {
  const own = (tenant) => tenant.resources?.filter(selects) ?? [];
  return keyed((tenant) => sum(own(tenant), ({ used }) => Number(used)), (tenant) => own(tenant).map(quota));
}

export const largestFirst = (tenants) => tenants.toSorted((a, b) => b.sharePpm - a.sharePpm);

export const TENANT_COLUMNS = {
  'Tenant': ({ name, parent }) =>
    [swatch(tenantColour(name)), tenantLink(name), parent && note('in ', tenantLink(parent))],
  'Weight': numeric((tenant) => Number(tenant.weight ?? 1)),
  'Share': keyed((tenant) => tenant.sharePpm, ({ sharePpm }) => meter(sharePpm, 1e6, percent(sharePpm / 1e6))),
  'Fair share': keyed((tenant) => tenant.fairSharePpm, ({ fairSharePpm }) => meter(fairSharePpm, 1e6, percent(fairSharePpm / 1e6))),
  'Devices': quotaColumn(isDevice),
  'CPU cores': quotaColumn(({ resource }) => resource === 'cpu'),
  'Memory': quotaColumn(({ resource }) => resource === 'memory'),
  'Queued': numeric((tenant) => tenant.pendingJobs),
};

/** @param {import('./main.js').Context} context */
export function tenantsView({ signal }) {
  const errors = errorBox();
  const table = new Table(TENANT_COLUMNS, 'No tenant was created, and none has jobs.');
  let reply;
  poll(() => queueInterval(reply), signal, errors, async () => {
    reply = await get('queue', { allowPartial: true }, signal);
    colourTenants(largestFirst(reply.tenants).map((tenant) => tenant.name));
    table.show(reply.tenants);
  });
  return [
    toolbar('Tenants'), errors, table.element,
    note('Share is the recent use of the resource that a tenant uses most. ',
      'Fair share is what its weight entitles it to among the tenants that have jobs.'),
  ];
}
