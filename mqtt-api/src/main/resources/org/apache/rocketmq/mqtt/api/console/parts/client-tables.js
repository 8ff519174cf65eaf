// SPDX-License-Identifier: Apache-2.0
/** The evidence below the verdict on a client. */
import { html, nothing } from '../lit/lit-html.js';
import { offers } from '../core/contract.js';
import { link } from '../core/route.js';
import { counted, gatewayName, moment, number, size, visible } from '../core/format.js';
import { rich, t, word } from '../core/texts.js';
import { unsubscribe } from './subscriptions.js';
import { table } from './table.js';
import { problemBox } from './verdict.js';

/** @param {{topic?: string}} message */
export const topicLink = ({ topic }) => (topic === undefined ? t('message.gone') : html`<a href=${link('topics', { topic })}>${visible(topic)}</a>`);

const isShared = (filter) => /^\$(share|oshare|queue)\//.test(filter);

const isReplay = (filter) => /^\$(s|sp|stream)\//.test(filter);

const addressOf = (filter) => (isShared(filter) ? link('group', { id: filter }) : isReplay(filter) ? link('pending', { list: 'replays' }) : link('topics', { topic: filter }));

/** @param {{filter: string}} subscription */
export const filterLink = ({ filter }) => html`<a href=${addressOf(filter)}>${visible(filter)}</a>`;

/** @param {any[]} subscriptions @param {string} id Of the client. */
export function subscriptionTable(subscriptions, id) {
  /** @type {import('./table.js').Column[]} */
  const columns = [
    { label: t('filter'), cell: filterLink },
    { label: 'QoS', kind: 'number', cell: ({ qos }) => qos },
    { label: t('behind'), kind: 'number', cell: ({ behind, behindBound }) => counted(behind, behindBound) },
  ];
  if (subscriptions.some(({ oldestAt }) => oldestAt)) columns.push({ label: t('oldest'), cell: ({ oldestAt }) => moment(oldestAt) });
  if (offers('unsubscribeClient')) {
    columns.push({ label: t('actions'), cell: ({ filter }) => html`<button @click=${() => unsubscribe(id, filter)}>${t('users.remove')}</button>` });
  }
  return table({ caption: t('subscriptions'), empty: t('subscriptions.none'), items: subscriptions, columns });
}

/** @param {any[]} [denials] */
export function deniedTable(denials = []) {
  if (denials.length === 0) return nothing;
  return table({
    caption: t('denied'),
    empty: '',
    items: denials,
    columns: [
      { label: t('time'), cell: ({ at }) => moment(at) },
      { label: t('denied.action'), cell: ({ action }) => word('action', action) },
      { label: t('topic'), cell: ({ topic }) => visible(topic) },
      { label: t('denied.rule'), cell: ({ rule }) => visible(rule) },
      { label: t('denied.count'), kind: 'number', cell: ({ count }) => number(count) },
      { label: t('actions'), cell: (denial) => html`<a class="button" href=${link('rules', requestOf(denial))}>${t('denied.check')}</a>` },
    ],
  });
}

function requestOf({ client, action, topic }) {
  if (action === 'replay') return { client, topic: `$s/latest/${topic}`, action: 'subscribe' };
  return { client, topic, action: action === 'subscribe' || action === 'resume' ? 'subscribe' : 'publish', retain: action === 'retain' };
}

/** @param {any} page */
export function inflightTable(page) {
  if (page.problem) return problemBox(page.problem);
  if (page.items.length === 0) return nothing;
  return table({
    caption: t('inflight'),
    empty: '',
    items: page.items.slice(0, 10),
    columns: [
      { label: t('topic'), cell: topicLink },
      { label: 'QoS', kind: 'number', cell: ({ qos }) => qos },
      { label: t('message.storedAt'), kind: 'wide', cell: ({ storedAt }) => moment(storedAt) },
      { label: t('inflight.since'), cell: ({ sentAt }) => (sentAt ? moment(sentAt) : t('inflight.earlier')) },
      { label: t('state'), kind: 'wide', cell: ({ state }) => word('inflightState', state) },
      { label: t('message.size'), kind: 'wide number', cell: ({ payloadBytes }) => (payloadBytes === undefined ? nothing : size(payloadBytes)) },
    ],
  });
}

/** @param {any} page */
export function eventTable(page) {
  if (page.problem) return problemBox(page.problem);
  const items = page.items.slice(0, 12);
  /** @type {import('./table.js').Column[]} */
  const columns = [
    { label: t('time'), cell: ({ at }) => moment(at) },
    { label: t('events.what'), cell: describeEvent },
    { label: t('address'), cell: ({ address }) => address },
  ];
  if (new Set(items.map(({ gateway }) => gateway)).size > 1) {
    columns.push({ label: t('gateway'), kind: 'wide', cell: ({ gateway }) => gatewayName(gateway) });
  }
  return table({ caption: t('events'), empty: t('events.none'), items, columns });
}

function describeEvent({ kind, reason, detail, otherAddress, count }) {
  const more = otherAddress ? t('events.by', { address: otherAddress }) : detail && visible(detail);
  const details = [reason && word(kind === 'refused' ? 'refusal' : 'reason', reason), count && (kind === 'refused' ? `×${number(count)}` : number(count)), more];
  const given = details.filter(Boolean);
  const event = word('event', kind);
  return given.length ? rich('events.details', { event, details: given.map((one, i) => [i ? ' ' : '', one]) }) : event;
}
