// SPDX-License-Identifier: Apache-2.0
/** The lists of clients that probably need attention. */
import { html } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { attention, offers } from '../core/contract.js';
import { size, visible } from '../core/format.js';
import { link } from '../core/route.js';
import { rich, t, word } from '../core/texts.js';
import { table } from './table.js';
import { problemBox, unreachedNote } from './verdict.js';

/**
 * @typedef {object} TopList
 * @property {string} name
 * @property {string} operation
 * @property {string} [by] The property that sorts the list and tells who needs attention, in place of `value`.
 * @property {(item: any) => unknown} describe
 */

/** @type {TopList[]} */
const LISTS = [
  { name: 'reconnects', operation: 'topReconnects', by: 'withoutDisconnect', describe: describeReconnects },
  { name: 'denied', operation: 'topDenied', describe: describeDenied },
  { name: 'behind', operation: 'topBehind', describe: ({ value }) => t('top.behind.what', { n: value }) },
  { name: 'rate', operation: 'topRate', describe: describeRate },
];

export const topLists = () => LISTS.filter(({ operation }) => offers(operation));

/** @param {TopList} list @param {number} limit @param {AbortSignal} signal */
export const loadTop = (list, limit, signal) => settled(call(list.operation, { limit, by: list.by }, { signal }));

/** @param {TopList} list @param {any} item */
export const needsAttention = ({ by = 'value', name }, item) => item[by] >= attention[name];

/** @param {TopList} list @param {any} page What `loadTop` returned. */
export function topTable(list, page) {
  if (page.problem) return problemBox(page.problem);
  return html`
    ${table({
      caption: t(`top.${list.name}.title`),
      empty: t(`top.${list.name}.none`),
      items: page.items,
      columns: [
        { label: t('client'), cell: ({ client }) => html`<a href=${link('client', { id: client })}>${visible(client)}</a>` },
        { label: t('top.what'), cell: list.describe },
      ],
    })}
    ${unreachedNote(page.unreached)}
  `;
}

function describeRate({ value, bytesPerSecond }) {
  return t('top.rate.what', { n: value, size: size(bytesPerSecond) });
}

/** Two devices with the same client id take the connection from each other, from different addresses. */
function describeReconnects({ value, takeovers, addresses, reason }) {
  const text = t('top.reconnects.what', { n: value });
  if (takeovers < attention.takeovers || addresses.length < 2) return reason ? `${text} ${t('top.reconnects.end', { reason: word('reason', reason) })}` : text;
  return html`${text} <strong>${t('top.reconnects.shared', { addresses: addresses.join(', ') })}</strong>`;
}

function describeDenied({ value, last }) {
  const text = t('top.denied.what', { n: value });
  return html`${text} ${rich('top.denied.last', { action: word('action', last.action), topic: visible(last.topic) })}`;
}
