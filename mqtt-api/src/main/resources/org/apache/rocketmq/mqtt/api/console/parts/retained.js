// SPDX-License-Identifier: Apache-2.0
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { offers } from '../core/contract.js';
import { moment, size, visible } from '../core/format.js';
import { link } from '../core/route.js';
import { rich, t } from '../core/texts.js';
import { act } from './notice.js';
import { payloadView } from './payload.js';
import { table } from './table.js';
import { problemBox, verdict } from './verdict.js';

/** @param {any[]} items @param {Record<string, string>} params Of the view. */
export function retainedTable(items, params) {
  /** @type {import('./table.js').Column[]} */
  const columns = [
    { label: t('topic'), cell: ({ topic }) => html`<a href=${link('topics', { topic })}>${visible(topic)}</a>` },
    { label: 'QoS', kind: 'wide number', cell: ({ qos }) => qos },
    { label: t('message.size'), kind: 'number', cell: ({ payloadBytes }) => size(payloadBytes) },
    { label: t('message.publisher'), kind: 'wide', cell: ({ publisher }) => (publisher ? visible(publisher) : t('message.backend')) },
    { label: t('message.expiresAt'), kind: 'wide', cell: ({ expiresAt }) => (expiresAt ? moment(expiresAt) : '–') },
  ];
  const show = (topic) => html`<a class="button" href=${link('retained', { ...params, topic })}>${t('retained.show')}</a>`;
  if (offers('deleteRetained')) columns.push({ label: t('actions'), cell: ({ topic }) => html`<span class="item">${show(topic)} ${deleteButton(topic)}</span>` });
  return table({ caption: t('retained.caption'), empty: t(params.filter ? 'retained.noMatch' : 'retained.none'), items, columns });
}

/** Without a question, because the deleted message can be stored again. */
function deleteButton(topic) {
  const remove = () =>
    act(
      () => call('deleteRetained', { topic }),
      (deleted) => ({ text: rich('retained.deleted', { topic: visible(topic) }), undo: () => restore(deleted) }),
    );
  return html`<button @click=${remove} aria-label=${t('retained.delete.label', { topic })}>${t('retained.delete')}</button>`;
}

const restore = (message) => call('restoreRetained', { topic: message.topic }, { body: message });

/**
 * @param {any} message
 * @param {any} deleted The last one, if the topic has none now.
 * @param {string} topic
 */
export function retainedMessage(message, deleted, topic) {
  const title = html`<h2>${rich('retained.of', { topic: visible(topic) })}</h2>`;
  if (!message.problem) {
    return html`${title} ${payloadView(message)} ${offers('deleteRetained') ? html`<p class="actions">${deleteButton(topic)}</p>` : nothing}`;
  }
  if (message.problem.status !== 404) return problemBox(message.problem);
  if (deleted && deleted.problem?.status !== 404) return html`${title} ${deleted.problem ? problemBox(deleted.problem) : deletedMessage(deleted)}`;
  const search = deleted ? t('retained.noneDeleted') : html`<a href=${link('topics', { topic, deleted: true })}>${t('retained.findDeleted')}</a>`;
  return html`${title} <p class="muted">${t('retained.noneHere')} ${search}</p>`;
}

/** @param {any} message */
function deletedMessage(message) {
  const again = () => act(() => restore(message), () => ({ text: t('retained.restored') }));
  return html`
    ${verdict([{ severity: 'warning', text: t('retained.wasDeleted') }])} ${payloadView(message)}
    ${offers('restoreRetained') ? html`<p class="actions"><button class="primary" @click=${again}>${t('retained.restore')}</button></p>` : nothing}
  `;
}
