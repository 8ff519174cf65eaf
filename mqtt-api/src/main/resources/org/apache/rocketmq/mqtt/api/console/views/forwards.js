// SPDX-License-Identifier: Apache-2.0
/** All forwards. */
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { offers } from '../core/contract.js';
import { ago, counted, number } from '../core/format.js';
import { t } from '../core/texts.js';
import { bridgeForm, filterLines } from '../parts/bridges.js';
import { forwardForm, forwardLink, forwardState } from '../parts/forwards.js';
import { table } from '../parts/table.js';
import { unreachedNote } from '../parts/verdict.js';

/** @type {import('../core/page.js').View} */
export const forwards = {
  every: 5000,
  title: () => t('nav.forwards'),
  load: (_, signal) => call('listForwards', {}, { signal }),

  render: ({ items, unreached }) => html`
    ${unreachedNote(unreached)}
    ${table({
      caption: t('forwards.caption'),
      empty: t('forwards.none'),
      items,
      columns: [
        { label: t('tokens.name'), cell: forwardLink },
        { label: t('state'), cell: stateOf },
        { label: t('filter'), kind: 'wide', cell: filterLines },
        { label: t('behind'), kind: 'number', cell: ({ behind, behindBound }) => counted(behind, behindBound) },
        { label: t('oldest'), kind: 'wide', cell: ({ oldestAt }) => ago(oldestAt) },
        { label: t('deadLetters'), kind: 'wide number', cell: ({ deadLetters }) => number(deadLetters) },
      ],
    })}
    ${offers('saveForward') ? [forwardForm, bridgeForm].map((form) => form(undefined, items.map(({ name }) => name))) : nothing}
  `,
};

function stateOf(forward) {
  const { severity, text } = forwardState(forward);
  return html`<span class="state ${severity}">${text}</span>`;
}
