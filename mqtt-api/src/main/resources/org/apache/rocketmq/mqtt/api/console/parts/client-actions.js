// SPDX-License-Identifier: Apache-2.0
/** What an operator can do to one client. */
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { offers, scope } from '../core/contract.js';
import { go, link } from '../core/route.js';
import { t } from '../core/texts.js';
import { ban } from './ban.js';
import { isAmqp } from './clients.js';
import { confirm } from './confirm.js';
import { act } from './notice.js';

/** @param {{id: string, state: string, persistent: boolean, connection?: any}} client */
export function clientActions({ id, state, persistent, connection }) {
  const isConnected = state === 'connected';
  const hasSession = (isConnected || persistent) && !isAmqp(connection);
  const buttons = [
    !isAmqp(connection) && offers('clientMessages') && html`<a class="button primary" href=${link('messages', { client: id })}>${t('client.messages')}</a>`,
    hasSession && offers('publish') && html`<a class="button" href=${link('publish', { client: id })}>${t('client.send')}</a>`,
    offers('startTrace') && html`<a class="button" href=${link('traces', { client: id })}>${t('client.trace')}</a>`,
    isConnected && offers('disconnectClient') && html`<button @click=${() => disconnect(id)}>${t('client.disconnect')}</button>`,
    offers('ban') && html`<button @click=${() => ban('client', id)}>${t('client.ban')}</button>`,
    connection && offers('ban') && !scope.tenant && html`<button @click=${() => ban('address', connection.address)}>${t('client.banAddress')}</button>`,
    persistent && offers('movePosition') && html`<button @click=${() => skip(id)}>${t('client.skip')}</button>`,
    hasSession && offers('forgetClient') && html`<button @click=${() => forget(id)}>${t('client.forget')}</button>`,
  ].filter(Boolean);
  if (buttons.length === 0) return nothing;
  return html`<div class="actions">${buttons}</div>`;
}

async function disconnect(id) {
  const answer = await confirm({ title: t('client.disconnect.title', { id }), text: t('client.disconnect.text'), action: t('disconnect.action') });
  if (!answer) return;
  await act(
    () => call('disconnectClient', { id, reason: answer.reason }),
    () => ({ text: t('client.disconnected', { id }) }),
  );
}

async function skip(id) {
  const answer = await confirm({ title: t('skip.title', { id }), text: t('skip.text'), action: t('skip.action') });
  if (!answer) return;
  await act(
    () => call('movePosition', { id, reason: answer.reason }, { body: { to: 'now' } }),
    () => ({ text: t('skip.done', { id }) }),
  );
}

async function forget(id) {
  const answer = await confirm({ title: t('forget.title', { id }), text: t('forget.text'), action: t('forget.action') });
  if (!answer) return;
  await act(
    () => call('forgetClient', { id, reason: answer.reason }),
    () => ({ text: t('forget.done', { id }) }),
  );
}

/** @param {string} client */
export function deliveryQuestion(client) {
  if (!offers('deliveries')) return nothing;
  const submit = (event) => {
    event.preventDefault();
    go(link('message', { id: event.target.message.value.trim(), client }));
  };
  return html`<form class="filters" @submit=${submit}>
    <label>${t('client.why')} <input name="message" required placeholder=${t('message.id')} autocomplete="off" /></label>
    <button>${t('client.why.submit')}</button>
  </form>`;
}
