// SPDX-License-Identifier: Apache-2.0
/** The tree of topics; for a topic its messages, who receives them, and what is retained; for a filter, its flow. */
import { html, nothing } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { offers } from '../core/contract.js';
import { gatewayName, visible } from '../core/format.js';
import { redraw } from '../core/page.js';
import { currentRoute, go, isFilter, link } from '../core/route.js';
import { rich, t } from '../core/texts.js';
import { filterLink } from '../parts/client-tables.js';
import { flowOf, loadFlow } from '../parts/flow.js';
import { loadMessages, messageList } from '../parts/messages.js';
import { isReceiving } from '../parts/received.js';
import { retainedMessage } from '../parts/retained.js';
import { rocketMqTopicLine } from '../parts/rocketmq-topics.js';
import { table } from '../parts/table.js';
import { loadTree, topicTree } from '../parts/topic-tree.js';
import { problemBox, unreachedNote } from '../parts/verdict.js';

/** @type {import('../core/page.js').View} */
export const topics = {
  /** The messages of a topic are searched in the brokers, so they are not loaded again by themselves. */
  get every() {
    const { topic } = currentRoute().params;
    if (topic && !isFilter(topic)) return undefined;
    return topic && isReceiving() ? 2000 : 5000;
  },
  title: () => t('nav.topics'),

  async load(params, signal) {
    const [tree, details] = await Promise.all([loadTree(params.topic ?? '', signal), params.topic ? loadDetails(params, signal) : undefined]);
    return { tree, details };
  },

  render: ({ tree, details }, params) => html`
    ${topicForm(params)}
    <div class="explorer">${topicTree(tree, params.topic, redraw)} ${details ? html`<section>${detailsOf(details, params)}</section>` : nothing}</div>
  `,
};

async function loadDetails({ topic, before, deleted }, signal) {
  const ask = (operation, params) => (offers(operation) ? settled(call(operation, params, { signal })) : undefined);
  if (isFilter(topic)) return loadFlow(topic, signal);
  const [below, latest, subscribers, message] = await Promise.all([
    ask('topics', { prefix: `${topic}/`, limit: 1 }),
    loadMessages('messages', { topic, after: before }),
    ask('subscribers', { topic, limit: 100 }),
    ask('retainedMessage', { topic }),
  ]);
  // The search for a deleted message reads much, so it waits until the user asks for it.
  const isDeleted = deleted && message?.problem?.status === 404;
  return { isBranch: below?.items?.length > 0, latest, subscribers, message, deleted: isDeleted ? await ask('deletedRetained', { topic }) : undefined };
}

function detailsOf(details, params) {
  if (details.flow) return flowOf(details, params.topic);
  const { isBranch, latest, subscribers, message, deleted } = details;
  return html`
    <h2>${visible(params.topic)}</h2>
    ${rocketMqTopicLine((latest.page?.items ?? []).map(({ rocketMqTopic }) => rocketMqTopic))}
    ${isBranch ? html`<p class="muted">${rich('topics.branch', { filter: filterLink({ filter: `${params.topic}/#` }) })}</p>` : nothing}
    ${messageList(latest, 'topics', params)} ${subscribers ? subscriberTable(subscribers, params.topic) : nothing}
    ${message ? retainedMessage(message, deleted, params.topic) : nothing}
  `;
}

function topicForm({ topic = '' }) {
  const submit = (event) => {
    event.preventDefault();
    go(link('topics', { topic: event.target.topic.value }));
  };
  return html`<form class="filters" @submit=${submit}>
    <label class="long">${t('topics.field')} <input name="topic" .value=${topic} placeholder="factory/+/state" autocomplete="off" /></label>
    <button class="primary">${t('clients.show')}</button>
  </form>`;
}

function subscriberTable(page, topic) {
  if (page.problem) return problemBox(page.problem);
  const { items, filters, isComplete, unreached } = page;
  return html`
    ${table({
      caption: rich('subscribers.caption', { topic: visible(topic) }),
      empty: filters.length ? t('subscribers.away') : t('subscribers.none'),
      items,
      columns: [
        { label: t('client'), cell: ({ client }) => html`<a href=${link('client', { id: client })}>${visible(client)}</a>` },
        { label: t('filter'), cell: ({ filter }) => visible(filter) },
        { label: 'QoS', kind: 'number', cell: ({ qos }) => qos },
        { label: t('gateway'), kind: 'wide', cell: ({ gateway }) => gatewayName(gateway) },
      ],
    })}
    <p><a href=${link('subscriptions', { filter: topic })}>${t(isComplete ? 'subscribers.all' : 'subscribers.more')}</a></p>
    ${filters.length ? html`<p class="muted">${t('subscribers.filters')} ${filters.map((one, i) => [i ? ', ' : '', visible(one)])}</p>` : nothing}
    ${unreachedNote(unreached)}
  `;
}
