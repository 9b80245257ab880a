// One tenant with those below it: quotas, limits, usage and jobs.
import { get } from './api.js';
import { errorBox, facts, h, link, namedSection, note, panel, section, spacer, subjectErrorBox, toolbar, update } from './dom.js';
import { capitalized, count } from './format.js';
import { JobList } from './job-list.js';
import { scopeChoice } from './jobs-view.js';
import { Table } from './table.js';
import { TENANT_COLUMNS } from './tenants-view.js';
import { poll } from './timers.js';
import { HOUR_COLUMNS, readSums } from './usage-sums.js';
import { queueInterval } from './waiting.js';

const USAGE_DAYS = 30;
const USAGE_RELOAD_MS = 60_000;

/** @param {import('./main.js').Context} context */
export function tenantView(context) {
  const { topology, params: { tenant = 'default' }, signal } = context;
  const [errors, usageErrors, topologyErrors] = [subjectErrorBox(), errorBox(), errorBox()];
  const tree = new Table(TENANT_COLUMNS, 'It was not created, and has no active jobs.');
  const limits = h('div', {});
  const usage = new Table({ User: (row) => row.user, ...HOUR_COLUMNS }, 'None of its jobs has run in these days.');
  const jobs = new JobList(context, 'No jobs match.');
  const scope = scopeChoice('active', followJobs);
  let reply;

  function followJobs() {
    jobs.follow({ ...scope.query(), tenant, subtenants: true });
  }

  poll(() => queueInterval(reply), signal, errors, async () => {
    // The server refuses a tenant that the caller may not see, but lists its children only among all tenants.
    [, reply] = await Promise.all([{ tenant }, {}].map((query) => get('queue', { ...query, allowPartial: true }, signal)));
    const own = reply.tenants.find(({ name }) => name === tenant);
    tree.show(own ? [own, ...reply.tenants.filter(({ parent }) => parent === tenant)] : []);
    update(limits, own?.effectiveLimits && section('Limits, with those that it inherits', panel(describeLimits(own.effectiveLimits))));
  });
  poll(USAGE_RELOAD_MS, signal, usageErrors, async () => {
    const startMillis = Date.now() - USAGE_DAYS * 86_400_000;
    usage.show((await readSums({ tenant, subtenants: true, by: 'USER', startMillis }, signal)).rows);
  });
  topology.follow('names', signal, topologyErrors, () => {});
  followJobs();
  return [
    toolbar(`Tenant ${tenant}`, note('All figures include the tenants below it.')), errors, usageErrors, topologyErrors, tree.element, limits,
    namedSection('usage', `Usage in the last ${count(USAGE_DAYS)} days`, usage.element),
    namedSection('jobs', 'Jobs', h('div', { className: 'toolbar' }, scope.element, spacer(), link('Search its jobs', 'jobs', { show: 'all', tenant })), jobs.element),
  ];
}

function describeLimits(limits) {
  return facts(Object.fromEntries(Object.entries(limits).map(([key, value]) => [capitalized(key.replaceAll(/[A-Z]/g, ' $&').toLowerCase()), value])));
}
