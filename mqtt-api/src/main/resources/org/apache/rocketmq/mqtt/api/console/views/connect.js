// SPDX-License-Identifier: Apache-2.0
/** Where clients connect, with commands to copy. */
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { scope } from '../core/contract.js';
import { gatewayName, visible } from '../core/format.js';
import { redraw } from '../core/page.js';
import { prose } from '../core/prose.js';
import { hasText, t, word } from '../core/texts.js';
import { addressOf, commandsFor } from '../parts/commands.js';
import { copyable } from '../parts/copy.js';
import { lacksRules, sharingNote } from '../parts/sharing.js';
import { note } from '../parts/table.js';
import { unreachedNote } from '../parts/verdict.js';

/** Not in the address of the view, so that a link cannot put text into a command. */
const choices = { host: location.hostname.replace(/^\[|\]$/g, ''), topic: 'demo/hello', client: 'device-1', user: 'USER' };

const URL_PARTS = /^(\w+):\/\/\[?(.*?)\]?:(\d+)(.*)$/;
const ALL_ADDRESSES = /^(0\.0\.0\.0|[0:]+)$/;
const LOOPBACK = /^(127\.|[0:]+:1$|localhost$)/;

/** @type {import('../core/page.js').View} */
export const connect = {
  title: () => t('nav.connect'),
  async load(_, signal) {
    const [endpoints, isShared] = await Promise.all([call('endpoints', {}, { signal }), lacksRules(signal)]);
    return { ...endpoints, isShared };
  },
  render({ items, unreached, isShared }) {
    // The gateways of a cluster usually have the same listeners.
    const cards = [...Map.groupBy(items, ({ listener, authentication }) => JSON.stringify([listener, authentication])).values()];
    const hasMqtt = items.some(({ listener }) => !listener.url.startsWith('amqp'));
    return html`${unreachedNote(unreached)} ${sharingNote(isShared && hasLogin(items))} ${hasMqtt ? choiceForm(items) : html`<p class="empty">${prose(t('connect.none'))}</p>`}
    ${cards.map(card)} ${scope.tenant ? nothing : missing(items)}`;
  },
};

const hasLogin = (items) => items.some(({ authentication }) => authentication[0] !== 'anonymous');

function choiceForm(items) {
  const choose = ({ target }) => {
    choices[target.name] = target.value;
    redraw();
  };
  const field = (name, label) => html`<label>${label} <input name=${name} .value=${choices[name]} autocomplete="off" spellcheck="false" /></label>`;
  return html`<div class="filters" @input=${choose}>
    ${items.some(({ listener }) => ALL_ADDRESSES.test(listener.url.match(URL_PARTS)[2])) ? field('host', t('connect.host')) : nothing}
    ${field('client', t('clientId'))} ${hasLogin(items) ? field('user', t('user')) : nothing}
    ${field('topic', t('topic'))}
  </div>`;
}

/** @param {any[]} same One listener, on each gateway that has it. */
function card(same) {
  const { listener, authentication } = same[0];
  const [, scheme, bound, port, path] = listener.url.match(URL_PARTS);
  const login = authentication.find((one) => one !== 'x509' || listener.clientCertificates !== 'none') ?? 'x509';
  const host = ALL_ADDRESSES.test(bound) ? choices.host : bound;
  const target = { scheme, host, port, path, login, needsCertificate: listener.clientCertificates === 'required' || login === 'x509' };
  const isShared = scope.tenant && !listener.tenant;
  const user = isShared && login === 'file' ? `${scope.tenant}:${choices.user}` : choices.user;
  const commands = commandsFor(target, { ...choices, user });
  const notes = [
    hasText(`connect.scheme.${scheme}`) && `connect.scheme.${scheme}`,
    hasText(`connect.login.${login}`) ? `connect.login.${login}` : 'connect.login.other',
    LOOPBACK.test(bound) && (scheme.startsWith('amqp') ? 'connect.localAmqp' : 'connect.local'),
    ALL_ADDRESSES.test(bound) && LOOPBACK.test(host) && 'connect.otherHosts',
    listener.hasProxyProtocol && 'connect.proxy',
    isShared && 'connect.shared',
  ];
  return html`<section class="card padded endpoint">
    <h2>
      ${word('scheme', scheme)} <code class="id">${addressOf(target)}</code>
      ${listener.tenant ? html`<span class="tag">${t('tenants.title', { name: listener.tenant })}</span>` : nothing}
      <small>${visible(listener.name)} · ${same.length > 1 ? t('connect.gateways', { n: same.length }) : gatewayName(same[0].gateway)}</small>
    </h2>
    ${commands.map(copyable)} ${note(notes.filter(Boolean).map((key) => [t(key), ' ']))}
  </section>`;
}

/** Listeners and logins are keys of the configuration, which only the files of each gateway can change. */
function missing(items) {
  const has = (...schemes) => items.some(({ listener }) => schemes.includes(listener.url.match(URL_PARTS)[1]));
  const steps = [items.some(({ authentication }) => authentication.includes('anonymous')) && 'login', !has('tls', 'wss') && 'tls', !has('ws', 'wss') && 'ws'].filter(Boolean);
  return steps.length === 0 || items.length === 0
    ? nothing
    : html`<section class="box">
        <h2>${t('connect.more')}</h2>
        <dl class="facts">${steps.map((step) => html`<dt>${t(`connect.more.${step}`)}</dt><dd>${prose(t(`connect.more.${step}.how`))}</dd>`)}</dl>
      </section>`;
}
