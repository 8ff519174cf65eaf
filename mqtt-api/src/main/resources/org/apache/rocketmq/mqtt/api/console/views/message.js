// SPDX-License-Identifier: Apache-2.0
import { html, nothing } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { offers } from '../core/contract.js';
import { moment, size, visible } from '../core/format.js';
import { redraw } from '../core/page.js';
import { go, link } from '../core/route.js';
import { rich, t, word } from '../core/texts.js';
import { cancelButton } from '../parts/delayed.js';
import { payloadView } from '../parts/payload.js';
import { receiptTable } from '../parts/receipts.js';
import { problemBox, verdict } from '../parts/verdict.js';

const MOST_LEVELS = 6;
const SEVERITY = { delivered: 'ok', waiting: 'warning', in_flight: 'warning', retrying: 'warning', unknown: 'unknown' };

/** @type {import('../core/page.js').View} */
export const message = {
  title: () => t('message'),
  async load({ id, client }, signal) {
    const [stored, receipts, delivery] = await Promise.all([
      settled(call('message', { id }, { signal })),
      settled(call('showReceipts', { id }, { signal })),
      client && offers('deliveries') ? settled(call('deliveries', { id, client }, { signal })) : undefined,
    ]);
    const delayed = stored.problem?.status === 404 ? await settled(call('showDelayed', { id }, { signal })) : {};
    if (delayed.dueAt) return { delayed };
    if (stored.message) findRocketMqTopic(stored);
    return { stored, receipts, delivery, receivers: stored.message && !client ? await candidates(stored.message.topic, signal) : [] };
  },
  render: ({ delayed, stored, receipts, delivery, receivers }, { id, client }) => delayed ? waiting(delayed) : html`
    ${delivery ? deliveryVerdict(delivery) : nothing} ${offers('deliveries') ? question(id, client) : nothing}
    ${receivers.length
      ? html`<p class="actions">
          ${receivers.map((one) => html`<a class="button" href=${link('message', { id, client: one })}>${visible(one)}</a>`)}
        </p>`
      : nothing}
    ${receiptTable(receipts)} ${stored.problem ? problemBox(stored.problem) : details(stored)}
  `,
};

/** The id names the topic that was meant. Only a search tells which one has the message; the page does not wait for it. */
async function findRocketMqTopic(stored) {
  const after = new Date(Date.parse(stored.storedAt) + 1).toISOString();
  const { items = [] } = await settled(call('messages', { topic: stored.message.topic, after, limit: 1 }));
  stored.rocketMqTopic = items[0]?.rocketMqTopic;
  redraw();
}

function waiting(delayed) {
  return html`
    ${verdict([{ severity: 'warning', text: rich('delayed.until', { time: moment(delayed.dueAt) }) }])}
    <p class="actions">${cancelButton(delayed, () => go(link('pending')))}</p>
    ${details(delayed)}
  `;
}

/** The subscribers of a topic, and the clients whose ids are levels of it: these may be away, without a session. */
async function candidates(topic, signal) {
  const levels = topic.split('/').filter(Boolean).slice(0, MOST_LEVELS);
  const [subscribers, ...named] = await Promise.all([
    settled(call('subscribers', { topic, limit: 20 }, { signal })),
    ...levels.map((id) => settled(call('clientEvents', { id, limit: 1 }, { signal }))),
  ]);
  return [...new Set([...levels.filter((id, i) => named[i].items?.length > 0), ...(subscribers.items ?? []).map((one) => one.client)])];
}

function deliveryVerdict({ problem, verdict: result, text, client, filter, sentAt }) {
  if (problem) return problemBox(problem);
  const severity = SEVERITY[result] ?? 'error';
  const since = sentAt ? html`<br />${t('inflight.since')} ${moment(sentAt)}` : nothing;
  const evidence = html`<a href=${link(client.startsWith('$share/') ? 'group' : 'client', { id: client })}>${visible(client)}</a> ${filter ? visible(filter) : nothing} – ${text}${since}`;
  return verdict([{ severity, text: word('delivery', result), advice: evidence }]);
}

function question(id, client = '') {
  const submit = (event) => {
    event.preventDefault();
    go(link('message', { id, client: event.target.client.value }));
  };
  return html`<form class="filters" @submit=${submit}>
    <label>${t('message.why')} <input name="client" required .value=${client} placeholder=${t('clientId')} autocomplete="off" /></label>
    <button>${t('client.why.submit')}</button>
  </form>`;
}

function details({ id, broker, rocketMqTopic, storedAt, retain, message: content }) {
  const { topic, qos, publisher, payloadBytes, contentType, responseTopic, correlationData, expiresAt, userProperties = [] } = content;
  const rows = [
    [t('message.id'), visible(id)],
    [t('topic'), html`<a href=${link('topics', { topic })}>${visible(topic)}</a>`],
    [t('rocketMqTopic'), rocketMqTopic && html`<code>${rocketMqTopic}</code>`],
    [t('message.publisher'), publisher ? html`<a href=${link('client', { id: publisher })}>${visible(publisher)}</a>` : t('message.backend')],
    [t('message.storedAt'), storedAt && html`${moment(storedAt)} ${broker}`],
    ['QoS', `${qos}${retain ? `, ${t('message.retain')}` : ''}`],
    [t('message.size'), size(payloadBytes)],
    [t('message.contentType'), contentType && visible(contentType)],
    [t('message.responseTopic'), responseTopic && visible(responseTopic)],
    [t('message.correlationData'), correlationData && visible(correlationData)],
    [t('message.expiresAt'), expiresAt && moment(expiresAt)],
    [t('message.properties'), userProperties.length > 0 && userProperties.map(({ name, value }) => html`<div>${visible(name)}: ${visible(value)}</div>`)],
  ];
  return html`
    <div class="box">
      <dl class="facts">${rows.filter(([, value]) => value).map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>
    </div>
    <h2>${t('message.payload')}</h2>
    ${payloadView(content)}
  `;
}
