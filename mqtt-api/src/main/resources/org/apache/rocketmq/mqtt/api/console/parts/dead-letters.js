// SPDX-License-Identifier: Apache-2.0
/** The messages that were given up for a client, and their redelivery. */
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { offers } from '../core/contract.js';
import { moment, size } from '../core/format.js';
import { t } from '../core/texts.js';
import { topicLink } from './client-tables.js';
import { confirm } from './confirm.js';
import { act } from './notice.js';
import { table } from './table.js';
import { problemBox } from './verdict.js';

/** @param {any} page @param {string} id Of the client. @param {number} count Also those that the page does not have. @param {string} [name] For people. */
export function deadLetterTable(page, id, count, name = id) {
  if (page.problem) return problemBox(page.problem);
  if (page.items.length === 0) return nothing;
  /** @type {import('./table.js').Column[]} */
  const columns = [
    { label: t('topic'), cell: ({ message }) => topicLink(message) },
    { label: t('deadLetters.at'), cell: ({ givenUpAt }) => moment(givenUpAt) },
    { label: t('reason'), kind: 'wide', cell: ({ reason }) => reason },
    { label: t('message.size'), kind: 'wide number', cell: ({ message }) => size(message.payloadBytes) },
  ];
  if (offers('redeliver')) {
    columns.push({ label: t('actions'), cell: (letter) => html`<button @click=${() => redeliver(id, letter)}>${t('redeliver')}</button>` });
  }
  return html`
    ${table({ caption: t('deadLetters'), empty: '', items: page.items, columns })}
    ${offers('redeliverAll') && count > 1
      ? html`<p class="actions"><button @click=${() => redeliverAll(id, Math.min(count, MOST), name)}>${t('redeliver.all', { n: Math.min(count, MOST) })}</button></p>`
      : nothing}
  `;
}

/** The gateway delivers only the latest ones again. */
const MOST = 1000;

/** The list does not change: RocketMQ keeps what it has stored. */
const tell = ({ messages, expired, failed }) => ({
  text: [t('redeliver.done', { n: messages }), expired && t('redeliver.expired', { n: expired }), failed && t('redeliver.failed', { n: failed })].filter(Boolean).join(' '),
});

function redeliver(id, letter) {
  return act(() => call('redeliver', { id, message: letter.id }), tell);
}

async function redeliverAll(id, count, name) {
  const answer = await confirm({ title: t('redeliver.title', { n: count, id: name }), text: t('redeliver.text'), action: t('redeliver.action'), count });
  if (answer) await act(() => call('redeliverAll', { id, reason: answer.reason }), tell);
}
