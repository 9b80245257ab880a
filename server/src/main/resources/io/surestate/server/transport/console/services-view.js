// The list of services, and the page of one with its replicas.
import { get, path } from './api.js';
import {
  badge, errorBox, facts, h, jobLink, link, loading, nodeLink, panel, section, subjectErrorBox, tenantLink, toolbar, update,
} from './dom.js';
import { keyed, numeric, Table } from './table.js';
import { poll } from './timers.js';

const POLL_MS = 3_000;

const readyOf = ({ status }) => `${status.ready} of ${status.desired}`;
const scalingOf = ({ scaling }) => (scaling ? `${scaling.min} to ${scaling.max}` : 'Fixed');

function lastFailureOf({ tenant, status: { lastFailure, lastFailedReplica: replica } }) {
  return lastFailure && [lastFailure, replica && h('div', {}, link(`Open ${replica}`, 'job', { job: replica, tenant }))];
}

/** @param {import('./main.js').Context} context */
export function servicesView({ signal }) {
  const errors = errorBox();
  const services = new Table({
    'Name': { cell: ({ name, tenant }) => link(name, 'service', { service: name, tenant }), className: 'job-name' },
    'Tenant': (service) => tenantLink(service.tenant),
    'Ready': keyed(({ status }) => status.ready, readyOf),
    'Scaling': scalingOf,
    'Version': numeric(({ status }) => status.version),
    'Rollout': ({ status }) => badge(status.rollout),
    'Message': ({ status }) => status.message,
    'Last failure': lastFailureOf,
  }, 'There are no services. Create one with “ssctl apply”.');

  poll(POLL_MS, signal, errors, async () => {
    const { resources = [] } = await get('resources', { kinds: 'service' }, signal);
    services.show(resources.map(({ service }) => service));
  });
  return [toolbar('Services'), errors, services.element];
}

/** @param {import('./main.js').Context} context */
export function serviceView({ params: { service: name = '', tenant }, signal }) {
  const errors = subjectErrorBox();
  const state = h('div', { className: 'toolbar' });
  const overview = panel(loading());
  const replicas = new Table({
    Name: { cell: (replica) => jobLink({ ...replica, uid: replica.jobUid }), className: 'job-name' },
    Version: numeric((replica) => replica.version),
    State: (replica) => badge(replica.state),
    Node: (replica) => nodeLink(replica.node),
    Endpoint: (replica) => replica.endpoint,
    Message: (replica) => replica.message,
  }, 'There are no replicas.');

  poll(POLL_MS, signal, errors, async () => {
    const { service } = await get(path`resources/service/${name}`, { tenant }, signal);
    const { status } = service;
    update(state, badge(status.rollout));
    update(overview, facts({
      'Tenant': tenantLink(service.tenant),
      'Owner': service.principal,
      'Ready': [readyOf(service), service.minReady > 0 && `, and never fewer than ${service.minReady}`],
      'Scaling': scalingOf(service),
      'Version': status.version,
      'Message': status.message,
      'Failures': status.failures,
      'Last failure': lastFailureOf(service),
      'To go back': status.rollout === 'FAILED' && h('code', {}, `ssctl service rollout ${service.tenant}/${service.name} --undo`),
      'Earlier replicas': link('Finished jobs', 'jobs', { show: 'finished', name: `${service.name}-`, tenant: service.tenant }),
    }));
    replicas.show((status.replicas ?? []).map((replica) => ({ ...replica, tenant: service.tenant })));
  });
  return [toolbar(`Service ${name}`, state), errors, overview, section('Replicas', replicas.element)];
}
