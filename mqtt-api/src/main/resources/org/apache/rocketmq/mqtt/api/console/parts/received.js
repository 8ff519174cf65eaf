// SPDX-License-Identifier: Apache-2.0
/** Shows the new messages of a topic filter. The subscription goes on for a while if the user opens another view. */
import { html, nothing } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { moment, visible } from '../core/format.js';
import { link } from '../core/route.js';
import { rich, t } from '../core/texts.js';
import { act } from './notice.js';
import { payloadStart } from './payload.js';
import { findRocketMqTopics, rocketMqTopicLine, rocketMqTopicOf } from './rocketmq-topics.js';
import { table } from './table.js';

const KEPT = 100;

/**
 * @typedef {object} Received
 * @property {string} id
 * @property {string} filter
 * @property {string} endsAt
 * @property {boolean} hasEnded
 * @property {number} last Number of the last message.
 * @property {number} notShown
 * @property {any[]} messages The newest first.
 */

/** @type {Received | undefined} */
let current;

export const isReceiving = () => current !== undefined && !current.hasEnded;

/**
 * Asks for new messages.
 *
 * @param {AbortSignal} signal
 */
export async function receive(signal) {
  if (current === undefined || current.hasEnded) return current;
  const { id, last, messages } = current;
  const page = await settled(call('received', { id, after: last }, { signal }));
  if (page.problem && page.problem.status !== 404) throw page.problem;
  // The user may have stopped it, or begun another one.
  if (current.id !== id) return current;
  current = page.problem
    ? { ...current, hasEnded: true }
    : { ...current, last: page.items.at(-1)?.number ?? last, notShown: page.notShown, messages: [...page.items.reverse(), ...messages].slice(0, KEPT) };
  findRocketMqTopics(current.messages.map(({ message }) => message.topic));
  return current;
}

async function start(filter) {
  if (isReceiving()) await stop();
  const subscription = await call('subscribe', { filter });
  current = { ...subscription, hasEnded: false, last: 0, notShown: 0, messages: [] };
}

async function stop() {
  await call('unsubscribe', { id: current?.id });
  if (current) current = { ...current, hasEnded: true };
}

/** @param {Received | undefined} received What `receive` returned. @param {string} filter */
export function receivedMessages(received, filter) {
  const submit = (event) => {
    event.preventDefault();
    const wanted = event.target.filter.value;
    act(() => start(wanted), () => undefined);
  };
  return html`
    <form class="filters" @submit=${submit}>
      <label>${t('filter')} <input name="filter" required .value=${filter} placeholder="factory/+/state" autocomplete="off" /></label>
      <button class="primary">${t('received.start')}</button>
      ${received && !received.hasEnded ? html`<button type="button" @click=${() => act(stop, () => undefined)}>${t('received.stop')}</button>` : nothing}
    </form>
    ${received ? [rocketMqTopicLine(received.messages.map(({ message }) => rocketMqTopicOf(message.topic))), messageTable(received)] : html`<p class="muted">${t('received.help')}</p>`}
  `;
}

/** For a page that has its filter already. @param {Received | undefined} received @param {string} filter */
export function watchButton(received, filter) {
  const isRunning = received?.filter === filter && !received.hasEnded;
  const toggle = () => act(isRunning ? stop : () => start(filter), () => undefined);
  return html`<button class=${isRunning ? '' : 'primary'} @click=${toggle}>${t(isRunning ? 'received.stop' : 'received.watch')}</button>`;
}

/** @param {Received} received */
export function messageTable({ filter, endsAt, hasEnded, notShown, messages }) {
  const values = { filter: visible(filter), time: moment(endsAt) };
  return html`
    <p class="muted">
      ${hasEnded ? rich('received.ended', values) : rich('received.until', values)}
      ${notShown ? html`<strong>${t('received.notShown', { n: notShown })}</strong>` : nothing}
    </p>
    ${table({
      caption: t('received.caption'),
      empty: hasEnded ? t('received.none') : t('received.waiting'),
      items: messages,
      columns: [
        { label: t('message.storedAt'), kind: 'wide', cell: ({ storedAt }) => moment(storedAt) },
        { label: t('topic'), cell: ({ message: { topic } }) => html`<a href=${link('topics', { topic })}>${visible(topic)}</a>` },
        { label: t('message.payload'), cell: ({ message }) => payloadStart(message) },
      ],
    })}
  `;
}
