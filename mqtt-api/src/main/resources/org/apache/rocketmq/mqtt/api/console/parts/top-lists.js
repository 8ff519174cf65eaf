// SPDX-License-Identifier: Apache-2.0
/** The lists of clients and groups that probably need attention. */
import { html } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { attention, offers } from '../core/contract.js';
import { duration, secondsSince, size, visible, waitingText } from '../core/format.js';
import { link } from '../core/route.js';
import { rich, t, word } from '../core/texts.js';
import { table } from './table.js';
import { problemBox, unreachedNote } from './verdict.js';

/**
 * @typedef {object} TopList
 * @property {string} name
 * @property {string} operation
 * @property {string} [by] The property that sorts the list.
 * @property {string} [severity] Without it, no item needs attention.
 * @property {(item: any) => boolean} [isAlarming]
 * @property {(item: any) => unknown} describe
 */

/** @type {TopList[]} */
const LISTS = [
  { name: 'refused', operation: 'refusals', severity: 'error', isAlarming: ({ count }) => count >= attention.refused, describe: describeRefusal },
  {
    name: 'reconnects',
    operation: 'topReconnects',
    by: 'withoutDisconnect',
    severity: 'error',
    isAlarming: ({ withoutDisconnect }) => withoutDisconnect >= attention.reconnects,
    describe: describeReconnects,
  },
  { name: 'denied', operation: 'topDenied', severity: 'error', isAlarming: ({ value }) => value >= attention.denied, describe: describeDenied },
  { name: 'groups', operation: 'groups', severity: 'warning', isAlarming: isBehind, describe: describeGroup },
  {
    name: 'behind',
    operation: 'topBehind',
    severity: 'warning',
    isAlarming: ({ value, isGroup }) => !isGroup && value >= attention.behind,
    describe: ({ value, valueBound }) => waitingText(value, valueBound),
  },
  { name: 'rate', operation: 'topRate', describe: ({ value, bytesPerSecond }) => t('top.rate.what', { n: value, size: size(bytesPerSecond) }) },
];

export const topLists = () => LISTS.filter(({ operation }) => offers(operation));

/** @param {TopList} list @param {number} limit @param {AbortSignal} signal @param {string} [address] Of refused connections. */
export async function loadTop(list, limit, signal, address) {
  const page = await settled(call(list.operation, { limit, by: list.by, address }, { signal }));
  if (list.name !== 'groups' || !page.items) return page;
  const later = page.next ? await groupsBehind(page.items, signal) : [];
  return { items: [...page.items, ...later].filter(isBehind).sort((a, b) => b.behind - a.behind) };
}

/** The list of groups is in the order of their ids, so its first page may lack the worst ones. */
async function groupsBehind(known, signal) {
  const { items = [] } = await settled(call('topBehind', { limit: 100 }, { signal }));
  const missing = items.filter(({ client, isGroup }) => isGroup && !known.some(({ id }) => id === client)).slice(0, 10);
  const pages = await Promise.all(missing.map(({ client }) => settled(call('group', { id: client }, { signal }))));
  return pages.flatMap(({ group }) => group ?? []);
}

/** @param {TopList} list @param {any} item */
export const needsAttention = (list, item) => list.isAlarming?.(item) ?? false;

/** A busy group always has many unfinished messages, but they are young. Without members, a few may well wait. */
export function isBehind({ members, behind = 0, unfinished, oldestAt }) {
  return behind - unfinished >= attention.behind || (members > 0 && oldestAt !== undefined && secondsSince(oldestAt) >= attention.slowSeconds);
}

/** A client, a group, or the address of a connection that never told its client id. */
export function subjectLink({ id, client, isGroup, address }) {
  if (id || isGroup) return html`<a href=${link('group', { id: id ?? client })}>${visible(id ?? client)}</a>`;
  return html`<a href=${client ? link('client', { id: client }) : link('trouble', { list: 'refused', address })}>${visible(client ?? address)}</a>`;
}

/** @param {TopList} list @param {any} page What `loadTop` returned. */
export function topTable(list, page) {
  if (page.problem) return problemBox(page.problem);
  return html`
    ${table({
      caption: t(`top.${list.name}.title`),
      empty: t(`top.${list.name}.none`),
      items: page.items,
      columns: [
        { label: t(list.name === 'groups' ? 'group' : 'client'), cell: subjectLink },
        { label: t('top.what'), cell: list.describe },
      ],
    })}
    ${unreachedNote(page.unreached)}
  `;
}

function describeRefusal({ count, reason, detail, address, at }) {
  const why = html`<strong>${word('refusal', reason)}</strong>${detail ? html` (${visible(detail)})` : ''}`;
  return rich('top.refused.what', { n: count, reason: why, address, time: duration(secondsSince(at)) });
}

function describeGroup({ behind, behindBound, members, oldestAt }) {
  const parts = [waitingText(behind, behindBound), oldestAt && t('diagnosis.group.oldest', { time: duration(secondsSince(oldestAt)) })];
  return [...parts, t('top.groups.members', { n: members })].filter(Boolean).join(' ');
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
