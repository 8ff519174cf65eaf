// SPDX-License-Identifier: Apache-2.0
/** The clients, groups, queues, forwards and bridges that need attention, in one list. */
import { html, nothing } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { waitingText } from '../core/format.js';
import { link } from '../core/route.js';
import { t } from '../core/texts.js';
import { forwardLink, forwardState, kindOf } from './forwards.js';
import { isQueueBehind, queueLink } from './queues.js';
import { loadTop, needsAttention, subjectLink, topLists } from './top-lists.js';
import { problemBox } from './verdict.js';

const SHOWN = 3;

/** @param {AbortSignal} signal */
export function loadAttention(signal) {
  const lists = topLists().filter(({ severity }) => severity);
  return Promise.all([
    loadForwards(signal),
    ...lists.map(async (list) => {
      const { problem, items = [] } = await loadTop(list, 100, signal);
      return { list, problem, items: items.filter((item) => needsAttention(list, item)) };
    }),
    loadQueues(signal),
  ]).then((all) => all.flat());
}

const FORWARDS = { severity: 'error', subject: forwardLink, describe: (item) => forwardState(item).advice };

async function loadForwards(signal) {
  const { problem, items = [] } = await settled(call('listForwards', {}, { signal }));
  return ['forward', 'bridge'].map((kind) => ({
    list: { ...FORWARDS, name: `${kind}s`, all: link(`${kind}s`) },
    problem,
    items: items.filter((item) => kindOf(item) === kind && forwardState(item).severity === 'error'),
  }));
}

const QUEUES = { name: 'queues', severity: 'warning', subject: queueLink, all: link('queues'), describe: ({ waiting, waitingBound }) => waitingText(waiting, waitingBound) };

async function loadQueues(signal) {
  const { problem, items = [] } = await settled(call('listQueues', {}, { signal }));
  return { list: QUEUES, problem, items: items.filter(isQueueBehind).sort((a, b) => b.waiting - a.waiting) };
}

/** @param {{list: any, problem?: Error, items: any[]}[]} lists */
export function attentionCard(lists) {
  const problem = lists.find((one) => one.problem)?.problem;
  return html`<section class="card attention">
    <h2>${t('overview.trouble')}</h2>
    ${problem ? problemBox(problem) : nothing}
    ${lists.some(({ items }) => items.length > 0) || problem ? nothing : html`<p class="calm">${t('overview.calm')}</p>`}
    <ul class="rows">
      ${lists.map(({ list, items }) => [
        items.slice(0, SHOWN).map(
          (item) => html`<li>
            <span class="badge ${list.severity}">${t(`top.${list.name}.title`)}</span> ${(list.subject ?? subjectLink)(item)}
            <p>${list.describe(item)}</p>
          </li>`,
        ),
        items.length > SHOWN ? html`<li><a href=${list.all ?? link('trouble', { list: list.name })}>${t('overview.all')}</a></li>` : nothing,
      ])}
    </ul>
  </section>`;
}
