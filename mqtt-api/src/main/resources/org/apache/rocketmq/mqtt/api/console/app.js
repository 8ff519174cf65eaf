// SPDX-License-Identifier: Apache-2.0
/** Starts the console: signs in, then shows the view that the address names. */
import { render } from './lit/lit-html.js';
import { Problem, call, connect } from './core/api.js';
import { setRole } from './core/contract.js';
import { startPages } from './core/page.js';
import { applyPreferences } from './core/preferences.js';
import { askAgain, takeProviderStep } from './core/provider.js';
import { currentRoute } from './core/route.js';
import { act } from './parts/notice.js';
import { shell } from './parts/shell.js';
import { signIn } from './parts/sign-in.js';
import { forgetTenant, startScope } from './parts/tenants.js';
import { audit } from './views/audit.js';
import { bans } from './views/bans.js';
import { client } from './views/client.js';
import { clients } from './views/clients.js';
import { cluster } from './views/cluster.js';
import { connect as connectView } from './views/connect.js';
import { find } from './views/find.js';
import { bridge, forward } from './views/forward.js';
import { bridges, forwards } from './views/forwards.js';
import { group } from './views/group.js';
import { groups } from './views/groups.js';
import { manual } from './views/manual.js';
import { message } from './views/message.js';
import { messages } from './views/messages.js';
import { operators } from './views/operators.js';
import { overview } from './views/overview.js';
import { password } from './views/password.js';
import { pending } from './views/pending.js';
import { publish } from './views/publish.js';
import { queue } from './views/queue.js';
import { queues } from './views/queues.js';
import { quotas } from './views/quotas.js';
import { retained } from './views/retained.js';
import { rules } from './views/rules.js';
import { setup } from './views/setup.js';
import { subscriptions } from './views/subscriptions.js';
import { tenant } from './views/tenant.js';
import { tenants } from './views/tenants.js';
import { tokens } from './views/tokens.js';
import { topics } from './views/topics.js';
import { traces } from './views/traces.js';
import { trouble } from './views/trouble.js';
import { users } from './views/users.js';

const VIEWS = { audit, bans, bridge, bridges, client, clients, cluster, connect: connectView, find, forward, forwards, group, groups, manual, message, messages, operators, overview, password, pending, publish, queue, queues, quotas, retained, rules, setup, subscriptions, tenant, tenants, tokens, topics, traces, trouble, users };

/** Scripts cannot see the cookie. Without this mark, each first visit would be a refused request in the audit log. */
const SIGNED_IN = 'mqtt.signedIn';

async function start() {
  await applyPreferences();
  const step = takeProviderStep();
  if (step.proof || localStorage.getItem(SIGNED_IN) === null) return signIn(open, step);
  try {
    await open(await connect());
  } catch (error) {
    if (!(error instanceof Problem)) throw error;
    if (error.status === 401) localStorage.removeItem(SIGNED_IN);
    await signIn(open, { ...step, problem: error });
  }
}

/** @param {{name: string, role: string, via?: string}} user */
async function open(user) {
  setRole(user.role);
  await startScope(user);
  localStorage.setItem(SIGNED_IN, user.name);
  const signOut = async () => {
    if (user.via === 'provider') askAgain(true);
    try {
      await call('signOut');
    } catch (error) {
      if (error.status !== 401) return act(() => Promise.reject(error), () => undefined);
    }
    localStorage.removeItem(SIGNED_IN);
    forgetTenant();
    location.reload();
  };
  const draw = () => {
    render(shell({ user, redraw: draw, signOut }), document.body);
    document.title = `${document.querySelector('h1')?.textContent} · RocketMQ MQTT`;
  };
  const searchField = () => /** @type {HTMLInputElement} */ (document.querySelector('input[type=search]'));
  addEventListener('hashchange', () => {
    if (currentRoute().name !== 'find') searchField().value = '';
  });
  addEventListener('keydown', (event) => {
    const isTyping = event.target instanceof Element && event.target.closest('input, textarea, select, dialog');
    if (event.key !== '/' || isTyping) return;
    event.preventDefault();
    searchField().focus();
  });
  // An ended sign-in leads back to the form; the address stays.
  await startPages(VIEWS, { draw, signOut: () => location.reload() });
}

start();
