// Signs in, starts the watch, and shows the view that the address names.
import { may } from './actions.js';
import { get } from './api.js';
import { budgetView } from './budget-view.js';
import { badge, errorBox, h, update } from './dom.js';
import { domainView } from './domain-view.js';
import { fabricView } from './fabric-view.js';
import { historyView } from './history-view.js';
import { jobView } from './job-view.js';
import { jobsView } from './jobs-view.js';
import { logsView } from './logs-view.js';
import { maintenancesView, maintenanceView } from './maintenance-view.js';
import { nodeView } from './node-view.js';
import { nodesView } from './nodes-view.js';
import { overviewView } from './overview-view.js';
import { poolsView } from './pools-view.js';
import { queueView } from './queue-view.js';
import { serversView } from './servers-view.js';
import { servicesView, serviceView } from './services-view.js';
import { clearSession, finishLogin, hasSession } from './session.js';
import { signInView } from './sign-in-view.js';
import { Store } from './store.js';
import { submitView } from './submit-view.js';
import { tenantView } from './tenant-view.js';
import { tenantsView } from './tenants-view.js';
import { initTheme } from './theme.js';
import { poll, sleep } from './timers.js';
import { Topology } from './topology.js';
import { usageView } from './usage-view.js';
import { watch } from './watch.js';

/**
 * @typedef {object} Context what a view gets
 * @property {Store} store
 * @property {Topology} topology
 * @property {string} [tenant] the only tenant that the caller can see
 * @property {{principal: string, role: string, methods: string[]}} identity of the caller
 * @property {Record<string, string>} params of the address
 * @property {AbortSignal} signal aborts when the view closes
 */

const IDENTITY_POLL_MS = 5_000;
const VIEWS = new Map([
  ['overview', { render: overviewView, tab: '#overview' }],
  ['fabric', { render: fabricView, tab: '#fabric' }],
  ['domain', { render: domainView, tab: '#fabric' }],
  ['history', { render: historyView, tab: '#fabric' }],
  ['nodes', { render: nodesView, tab: '#nodes' }],
  ['node', { render: nodeView, tab: '#nodes' }],
  ['maintenances', { render: maintenancesView, tab: '#maintenances' }],
  ['maintenance', { render: maintenanceView, tab: '#maintenances' }],
  ['jobs', { render: jobsView, tab: '#jobs' }],
  ['job', { render: jobView, tab: '#jobs' }],
  ['logs', { render: logsView, tab: '#jobs' }],
  ['submit', { render: submitView, tab: '#jobs' }],
  ['services', { render: servicesView, tab: '#services' }],
  ['service', { render: serviceView, tab: '#services' }],
  ['queue', { render: queueView, tab: '#queue' }],
  ['tenants', { render: tenantsView, tab: '#tenants' }],
  ['tenant', { render: tenantView, tab: '#tenants' }],
  ['pools', { render: poolsView, tab: '#pools' }],
  ['budget', { render: budgetView, tab: '#pools' }],
  ['usage', { render: usageView, tab: '#usage' }],
  ['servers', { render: serversView, tab: '#servers' }],
]);

const $ = (selector) => document.querySelector(selector);
const show = (content) => $('main').replaceChildren(...h('div', {}, content).childNodes);
let session = new AbortController();
let view = new AbortController();

/** Stops all requests and removes all data from the page. */
function reset() {
  session.abort();
  session = new AbortController();
  ['main', '#connection', '#identity', '#outage'].forEach((selector) => update($(selector)));
  $('nav').hidden = $('#sign-out').hidden = true;
  document.title = 'Surestate';
  return session.signal;
}

function signOut(message) {
  reset();
  clearSession();
  show(signInView(message, connect));
  $('#token').focus();
}

async function connect() {
  const signal = reset();
  while (!signal.aborted) {
    try {
      return open(await get('whoami', {}, signal), signal);
    } catch (error) {
      if (signal.aborted) return;
      if (hasSession() && !error.transient) return signOut(`Sign-in failed. ${error.message}`);
      if (error.status === 401) return signOut();
      $('#sign-out').hidden = !hasSession();
      update($('#outage'), error.message);
      // Without a quorum, tokens are accepted only for the status of the servers.
      if (error.status === 503 && !$('h1')) showServers(signal);
      await sleep(IDENTITY_POLL_MS);
    }
  }
}

function showServers(signal) {
  view = new AbortController();
  show(serversView({ signal: AbortSignal.any([view.signal, signal]) }));
}

function open(identity, signal) {
  if (!may({ identity }, 'Watch/WatchChanges')) {
    return signOut(`This token has the role ${identity.role.toLowerCase()}, which may not read the cluster. Use a token of a person.`);
  }
  const store = new Store();
  const tenant = identity.role === 'SCHEDULER' ? undefined : identity.tenant;
  const anonymous = identity.principal === 'anonymous';
  const shared = { store, topology: new Topology(), tenant, identity };
  update($('#identity'), anonymous
    ? 'Authentication is off'
    : `${identity.principal} (${identity.role.toLowerCase()}${identity.tenant ? ` in ${identity.tenant}` : ''})`);
  $('nav').hidden = false;
  $('#sign-out').hidden = !hasSession();
  addEventListener('unauthenticated', () => signOut('Your session has expired or was revoked.'), { signal });
  addEventListener('hashchange', () => route(shared), { signal });
  // An open watch outlives its token, so expiry and changed access need a request of their own.
  poll(IDENTITY_POLL_MS, signal, errorBox(), async () => {
    const current = await get('whoami', {}, signal);
    if (current.role !== identity.role || current.tenant !== identity.tenant) connect();
  });
  watch(store, signal, (state, detail) => {
    update($('#connection'), badge(state));
    update($('#outage'), detail && `This page may be out of date. ${detail}`);
  });
  route(shared);
}

function route(shared) {
  view.abort();
  view = new AbortController();
  const [name, query] = location.hash.slice(1).split('?');
  const { render, tab } = VIEWS.get(name) ?? VIEWS.get('overview');
  const params = Object.fromEntries(new URLSearchParams(query));
  show(render({ ...shared, params, signal: AbortSignal.any([view.signal, session.signal]) }));
  for (const link of $('nav').children) link.ariaCurrent = link.hash === tab ? 'page' : null;
  document.title = `${$('h1').textContent} · Surestate`;
  $('main').focus();
}

initTheme($('#theme'));
$('#sign-out').onclick = () => signOut();
finishLogin().then(connect, (error) => (hasSession() ? connect() : signOut(error.message)));
