// SPDX-License-Identifier: Apache-2.0
/** What flows through a topic filter now. */
import { html, nothing } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { offers } from '../core/contract.js';
import { compact, number, visible } from '../core/format.js';
import { link } from '../core/route.js';
import { t } from '../core/texts.js';
import { topicLink } from './client-tables.js';
import { figures } from './figures.js';
import { messageTable, receive, watchButton } from './received.js';
import { findRocketMqTopics, rocketMqTopicLine, rocketMqTopicOf } from './rocketmq-topics.js';
import { note, table } from './table.js';
import { problemBox, unreachedNote } from './verdict.js';

const SHOWN = 20;

/** @param {string} filter @param {AbortSignal} signal */
export async function loadFlow(filter, signal) {
  const [flow, received] = await Promise.all([settled(call('flow', { filter, limit: SHOWN }, { signal })), receive(signal)]);
  findRocketMqTopics((flow.items ?? []).map(({ topic }) => topic));
  return { flow, received };
}

/** @param {{flow: any, received: any}} loaded @param {string} filter */
export function flowOf({ flow, received }, filter) {
  if (flow.problem) return problemBox(flow.problem);
  const { messagesPerSecond, items, isComplete, unreached } = flow;
  return html`
    <h2>${visible(filter)}</h2>
    ${rocketMqTopicLine(items.map(({ topic }) => rocketMqTopicOf(topic)))} ${unreachedNote(unreached)}
    ${figures([
      { label: t('flow.rate'), value: compact(messagesPerSecond) },
      { label: t('flow.topics'), value: isComplete ? number(items.length) : t('flow.topics.more', { n: items.length }) },
    ])}
    <p class="actions">
      ${offers('subscribe') ? watchButton(received, filter) : nothing}
      <a class="button" href=${link('subscriptions', { filter })}>${t('flow.subscribers')}</a>
      <a class="button" href=${link('retained', { filter })}>${t('retained')}</a>
    </p>
    ${received?.filter === filter ? html`<div class="live">${messageTable(received)}</div>` : nothing}
    ${table({
      caption: t('flow.caption'),
      empty: t('flow.none'),
      items,
      columns: [
        { label: t('topic'), cell: topicLink },
        { label: t('tree.rate'), kind: 'number', cell: (one) => compact(one.messagesPerSecond) },
        { label: t('rocketMqTopic'), cell: ({ topic }) => html`<code class="id">${rocketMqTopicOf(topic)}</code>` },
      ],
    })}
    ${note(t('flow.help'))}
  `;
}
