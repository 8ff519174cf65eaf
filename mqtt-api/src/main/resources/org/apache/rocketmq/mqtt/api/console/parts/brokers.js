// SPDX-License-Identifier: Apache-2.0
import { html, nothing } from '../lit/lit-html.js';
import { number, visible } from '../core/format.js';
import { prose } from '../core/prose.js';
import { t, word } from '../core/texts.js';
import { meter } from './figures.js';
import { table } from './table.js';

/** @param {any[]} brokers @param {any[]} problems Of the overview. */
export function brokerTable(brokers, problems) {
  return table({
    caption: t('brokers'),
    empty: t('brokers.none'),
    items: brokers,
    columns: [
      { label: t('broker'), cell: ({ name, address }) => html`<strong>${visible(name)}</strong><br /><small>${address}</small>` },
      { label: t('state'), cell: (broker) => stateOf(broker, problems) },
      { label: t('gateway.version'), kind: 'wide', cell: ({ version }) => version },
      { label: t('brokers.lightQueues'), cell: lightQueues },
      { label: t('brokers.capabilities'), kind: 'wide', cell: ({ capabilities }) => capabilities.map((one) => html`<span class="tag">${word('capability', one)}</span> `) },
    ],
  });
}

function stateOf({ name, state }, problems) {
  const cause = problems.find(({ broker }) => broker === name)?.cause;
  return html`<span class="state ${state}">${word('brokerState', state)}</span>${cause ? html`<br /><small>${word('brokerCause', cause)}</small>` : nothing}`;
}

function lightQueues({ lightQueues: used, lightQueueBudget: budget, capabilities }) {
  if (used !== undefined) return meter(used, budget, `${number(used)} / ${number(budget)}`);
  return capabilities.includes('lightQueues') ? html`${t('brokers.unlimited')}<br /><small>${prose(t('brokers.unlimited.why'))}</small>` : '–';
}
