// SPDX-License-Identifier: Apache-2.0
/** One AMQP queue. */
import { html, nothing } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { offers } from '../core/contract.js';
import { counted, duration, gatewayName, number, visible } from '../core/format.js';
import { go, link } from '../core/route.js';
import { t } from '../core/texts.js';
import { memberTable } from '../parts/clients.js';
import { confirm } from '../parts/confirm.js';
import { deadLetterTable } from '../parts/dead-letters.js';
import { figures } from '../parts/figures.js';
import { act } from '../parts/notice.js';
import { bindingList, queueState } from '../parts/queues.js';
import { clientLink } from '../parts/receipts.js';
import { unreachedNote, verdict } from '../parts/verdict.js';

/** @type {import('../core/page.js').View} */
export const queue = {
  every: 2000,
  title: ({ name = '' }) => visible(name),
  async load({ name = '' }, signal) {
    const details = await call('showQueue', { name }, { signal });
    const { session, deadLetters } = details.queue;
    return { ...details, deadLetters: deadLetters > 0 ? await settled(call('deadLetters', { id: session, limit: 100 }, { signal })) : { items: [] } };
  },

  render: ({ queue: one, connections, unreached, deadLetters }) => html`
    ${verdict([queueState(one)])} ${unreachedNote(unreached)}
    ${figures([
      { label: t('behind'), value: counted(one.waiting, one.waitingBound) },
      { label: t('group.inflight'), value: number(one.unacknowledged) },
      { label: t('queue.consumers'), value: number(one.consumers) },
      { label: t('deadLetters'), value: number(one.deadLetters) },
    ])}
    <div class="actions">
      ${offers('purgeQueue') ? html`<button @click=${() => purge(one.name)}>${t('queue.purge')}</button>` : nothing}
      ${offers('deleteQueue') ? html`<button @click=${() => remove(one.name)}>${t('group.delete')}</button>` : nothing}
    </div>
    <div class="box">${facts(one)}</div>
    ${connections.length > 0 ? memberTable({ caption: t('queue.connections'), empty: '', items: connections }) : nothing}
    ${deadLetterTable(deadLetters, one.session, one.deadLetters, one.name)}
  `,
};

const limit = (value) => value !== undefined && number(value);

/** The name of the default exchange is empty. */
const quoted = (text) => text !== undefined && html`"${visible(text)}"`;

const period = (millis) => millis !== undefined && (millis < 1000 ? `${millis} ms` : duration(millis / 1000));

function facts(one) {
  const rows = [
    [t('queue.bindings'), bindingList(one)],
    [t('queue.durable'), one.isDurable ? t('yes') : t('no')],
    [t('queue.autoDelete'), one.isAutoDelete ? t('yes') : t('no')],
    [t('queue.exclusive'), one.exclusiveTo && clientLink({ client: one.exclusiveTo })],
    [t('queue.expires'), period(one.expiresMillis)],
    [t('queue.messageTtl'), period(one.messageTtlMillis)],
    ['x-max-length', limit(one.maxLength)],
    ['x-max-length-bytes', limit(one.maxBytes)],
    ['x-dead-letter-exchange', quoted(one.deadLetterExchange)],
    ['x-dead-letter-routing-key', quoted(one.deadLetterRoutingKey)],
    ['x-delivery-limit', limit(one.deliveryLimit)],
    ['x-max-priority', limit(one.maxPriority)],
    ['x-single-active-consumer', one.hasSingleActiveConsumer && t('yes')],
    [t('gateway'), one.gateway && gatewayName(one.gateway)],
  ];
  return html`<dl class="facts">${rows.filter(([, value]) => value).map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;
}

async function purge(name) {
  const answer = await confirm({ title: t('queue.purge.title', { name }), text: t('queue.purge.text'), action: t('queue.purge.action') });
  if (answer) await act(() => call('purgeQueue', { name, reason: answer.reason }), () => ({ text: t('queue.purged', { name }) }));
}

async function remove(name) {
  const answer = await confirm({ title: t('queue.delete.title', { name }), text: t('queue.delete.text'), action: t('queue.delete.action') });
  if (!answer) return;
  await act(
    () => call('deleteQueue', { name, reason: answer.reason }),
    () => {
      go(link('queues'));
      return { text: t('queue.deleted', { name }) };
    },
  );
}
