// SPDX-License-Identifier: Apache-2.0
/** Messages that wait for their time. */
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { offers } from '../core/contract.js';
import { moment, visible } from '../core/format.js';
import { rich, t } from '../core/texts.js';
import { confirm } from './confirm.js';
import { act } from './notice.js';

/** @param {any} delayed @param {() => void} [onCancelled] */
export function cancelButton(delayed, onCancelled) {
  return offers('cancelDelayed') ? html`<button @click=${() => cancel(delayed, onCancelled)}>${t('delayed.cancel')}</button>` : nothing;
}

async function cancel({ id, dueAt, message }, onCancelled) {
  const topic = visible(message.topic);
  const answer = await confirm({ title: rich('delayed.cancel.title', { topic }), text: rich('delayed.cancel.text', { time: moment(dueAt) }), action: t('delayed.cancel.action') });
  if (!answer) return;
  await act(
    () => call('cancelDelayed', { id, reason: answer.reason }),
    () => {
      onCancelled?.();
      return { text: rich('delayed.cancelled', { topic }) };
    },
  );
}
