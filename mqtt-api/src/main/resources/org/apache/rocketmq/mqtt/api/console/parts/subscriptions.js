// SPDX-License-Identifier: Apache-2.0
/** Subscriptions that an operator adds to a client, or removes. */
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { offers } from '../core/contract.js';
import { visible } from '../core/format.js';
import { rich, t } from '../core/texts.js';
import { confirm } from './confirm.js';
import { act } from './notice.js';
import { note } from './table.js';

/** @param {string} id Of the client, which need not exist. */
export function subscribeForm(id) {
  if (!offers('subscribeClient')) return nothing;
  const submit = (event) => {
    event.preventDefault();
    const form = event.target;
    const filter = form.filter.value;
    act(
      () => call('subscribeClient', { id }, { body: { filter, qos: Number(form.qos.value) } }),
      () => {
        form.reset();
        return { text: rich('subscriptions.added', { filter: visible(filter) }) };
      },
    );
  };
  return html`<form class="filters" @submit=${submit}>
      <label class="long">${t('filter')} <input name="filter" required placeholder="plant/1/#" autocomplete="off" /></label>
      <label>QoS <select name="qos">${[1, 0, 2].map((qos) => html`<option>${qos}</option>`)}</select></label>
      <button>${t('subscriptions.add')}</button>
    </form>
    ${note(t('subscriptions.help'))}`;
}

/** @param {string} id @param {string} filter */
export async function unsubscribe(id, filter) {
  const shown = { filter: visible(filter) };
  const answer = await confirm({ title: rich('subscriptions.remove.title', shown), text: t('subscriptions.remove.text'), action: t('users.remove.action') });
  if (answer) await act(() => call('unsubscribeClient', { id, filter, reason: answer.reason }), () => ({ text: rich('subscriptions.removed', shown) }));
}
