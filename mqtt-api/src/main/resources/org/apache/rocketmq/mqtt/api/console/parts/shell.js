// SPDX-License-Identifier: Apache-2.0
/** What surrounds each view: search, navigation, preferences. */
import { html, nothing } from '../lit/lit-html.js';
import { requests } from '../core/api.js';
import { offers, scope } from '../core/contract.js';
import { page, reload, togglePause } from '../core/page.js';
import { THEMES, currentTheme, prefer } from '../core/preferences.js';
import { manualLink } from '../core/prose.js';
import { go, link, replace } from '../core/route.js';
import { LANGUAGES, currentLanguage, t, word } from '../core/texts.js';
import { icon } from './icons.js';
import { notice } from './notice.js';
import { tenantChoice } from './tenants.js';
import { problemBox } from './verdict.js';

/** The sections, and in them each view with an operation that it cannot do without. */
const NAVIGATION = {
  system: { overview: 'self', connect: 'endpoints', trouble: 'topBehind', cluster: 'cluster', tenants: 'tenants' },
  traffic: { clients: 'clients', subscriptions: 'listSubscriptions', topics: 'topics', retained: 'retained', groups: 'groups', queues: 'listQueues', pending: 'listDelayed', forwards: 'listForwards', bridges: 'listForwards', traces: 'traces', publish: 'publish' },
  access: { rules: 'rules', users: 'users', quotas: 'quotas', bans: 'bans', operators: 'operators', tokens: 'tokens', setup: 'listeners', audit: 'audit' },
};

/** Views that are reached from another one. */
const PARENTS = { client: 'clients', messages: 'clients', group: 'groups', queue: 'queues', forward: 'forwards', bridge: 'bridges', message: 'topics', tenant: 'tenants' };

/** The page of the manual for each entry of the navigation. */
const PAGES = {
  audit: 'docs/reference/api.md#audit-log',
  bans: 'docs/reference/api.md#tasks',
  bridges: 'docs/guides/bridge.md',
  clients: 'docs/operation/troubleshooting.md',
  cluster: 'docs/operation/operation.md',
  connect: 'docs/guides/access.md',
  forwards: 'docs/guides/forwarding.md',
  groups: 'docs/guides/shared-subscriptions.md',
  operators: 'docs/operation/operators.md',
  pending: 'docs/guides/delayed-messages.md',
  publish: 'docs/guides/messages.md',
  queues: 'docs/guides/amqp.md',
  quotas: 'docs/guides/quotas.md',
  retained: 'docs/guides/messages.md#sessions-retained-messages-and-wills',
  rules: 'docs/guides/authorization.md',
  setup: 'docs/reference/configuration.md',
  subscriptions: 'docs/guides/server-subscriptions.md',
  tenants: 'docs/guides/tenants.md',
  tokens: 'docs/reference/api.md#tokens',
  topics: 'docs/guides/messages.md#topics',
  traces: 'docs/reference/api.md#traces',
  trouble: 'docs/operation/troubleshooting.md',
  users: 'docs/guides/access-in-a-cluster.md',
};

/** @param {{user: {name: string, role: string, via?: string}, redraw: () => void, signOut: () => void}} session */
export function shell(session) {
  const title = page.view ? page.view.title(page.params) : t('page.unknown');
  const user = t('shell.user', { name: session.user.name, role: word('role', session.user.role) });
  // Verdicts come from the gateway in the user's language.
  const changed = () => {
    session.redraw();
    return reload();
  };
  return html`
    <button class="skip" @click=${() => document.querySelector('main')?.focus()}>${t('shell.skip')}</button>
    <div class="rail">
      <div>
        <a class="brand" href=${link('overview')} aria-label="RocketMQ MQTT"><img src="icon.svg" alt="" /><span>RocketMQ MQTT</span></a>
        <nav aria-label=${t('shell.navigation')}>${Object.entries(NAVIGATION).map(([name, views]) => section(name, views))}</nav>
      </div>
    </div>
    <header>
      ${searchField()} ${tenantChoice()} ${preferences(changed)} <small class="wide">${user}</small>
      ${session.user.via === 'password' ? html`<button class="quiet" @click=${() => go(link('password'))}>${t('password.title')}</button>` : nothing}
      ${offers('signOut') ? html`<button class="quiet" @click=${session.signOut}>${t('shell.signOut')}</button>` : nothing}
    </header>
    <main tabindex="-1" aria-busy=${String(page.data === undefined && !page.problem && page.view !== undefined)}>
      <div class="heading">
        <h1>${title}</h1>
        ${page.name === 'manual' ? nothing : commonTools()} ${page.view?.tools?.(page.params)}
      </div>
      ${page.problem ? problemBox(page.problem) : nothing}
      ${page.data !== undefined ? page.view?.render(page.data, page.params) : page.problem || !page.view ? nothing : html`<p class="muted">${t('page.loading')}</p>`}
    </main>
    <footer>${curlCommands()}</footer>
    ${notice()}
  `;
}

function commonTools() {
  const path = PAGES[PARENTS[page.name] ?? page.name] ?? 'docs/operation/console.md';
  return html`<a class="button quiet" href=${manualLink(path)}>${t('manual')}</a>
    ${page.view?.every
      ? html`<button class="quiet" @click=${togglePause} aria-pressed=${String(page.isPaused)}>${page.isPaused ? t('page.continue') : t('page.pause')}</button>`
      : html`<button class="quiet" @click=${reload}>${t('page.reload')}</button>`}`;
}

/** @param {string} name @param {Record<string, string>} views */
function section(name, views) {
  const offered = Object.keys(views).filter((view) => offers(views[view]));
  const current = page.name === 'tenant' && scope.tenant ? 'overview' : (PARENTS[page.name] ?? page.name);
  return offered.length === 0
    ? nothing
    : html`<h2>${t(`section.${name}`)}</h2>
        ${offered.map((view) => html`<a href=${link(view)} aria-current=${current === view ? 'page' : nothing}>${icon(view)} ${t(`nav.${view}`)}</a>`)}`;
}

let typing = 0;

function searchField() {
  const find = (text, isEntered) => {
    clearTimeout(typing);
    const hash = link('find', { q: text, go: isEntered });
    page.name === 'find' ? replace(hash) : go(hash);
  };
  return html`<form
    role="search"
    @submit=${(event) => {
      event.preventDefault();
      find(event.target.q.value, true);
    }}
  >
    <input
      type="search"
      name="q"
      autocomplete="off"
      spellcheck="false"
      maxlength="65535"
      aria-label=${t('shell.search')}
      placeholder=${t('shell.search')}
      aria-keyshortcuts="/"
      @input=${(event) => {
        clearTimeout(typing);
        const text = event.target.value;
        if (text) typing = setTimeout(() => find(text, false), 250);
      }}
    />
  </form>`;
}

/** @param {() => void} redraw */
export function preferences(redraw) {
  const choose = (key) => async (event) => {
    await prefer(key, event.target.value);
    redraw();
  };
  return html`
    <select aria-label=${t('shell.language')} @change=${choose('language')}>
      ${Object.entries(LANGUAGES).map(([key, name]) => html`<option value=${key} .selected=${key === currentLanguage()}>${name}</option>`)}
    </select>
    <select aria-label=${t('shell.theme')} @change=${choose('theme')}>
      ${THEMES.map((key) => html`<option value=${key} .selected=${key === currentTheme()}>${t(`theme.${key}`)}</option>`)}
    </select>
  `;
}

/** The requests of this view, for scripts. */
function curlCommands() {
  const commands = requests().map((url) => `curl -H "Authorization: Bearer $MQTT_ADMIN_TOKEN" '${url.replaceAll("'", '%27')}'`);
  return commands.length === 0
    ? nothing
    : html`<details>
        <summary>${t('shell.curl')}</summary>
        <pre tabindex="0">${commands.join('\n')}</pre>
      </details>`;
}
