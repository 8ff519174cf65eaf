// SPDX-License-Identifier: Apache-2.0
/** All forwards, and all bridges. */
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { offers } from '../core/contract.js';
import { ago, counted, number, visible } from '../core/format.js';
import { t } from '../core/texts.js';
import { bridgeForm, filterLines } from '../parts/bridges.js';
import { forwardForm, forwardLink, forwardState, kindOf } from '../parts/forwards.js';
import { table } from '../parts/table.js';
import { unreachedNote } from '../parts/verdict.js';

/** @returns {import('../core/page.js').View} */
const listOf = (kind, form) => ({
  every: 5000,
  title: () => t(`nav.${kind}s`),
  load: (_, signal) => call('listForwards', {}, { signal }),

  render: ({ items, unreached }) => html`
    ${unreachedNote(unreached)}
    ${table({
      caption: t(`${kind}s.caption`),
      empty: t(`${kind}s.none`),
      items: items.filter((item) => kindOf(item) === kind),
      columns: [
        { label: t('tokens.name'), cell: forwardLink },
        { label: t('state'), cell: stateOf },
        { label: 'URL', kind: 'wide', cell: ({ url }) => visible(url) },
        { label: t('filter'), kind: 'wide', cell: filterLines },
        { label: t('behind'), kind: 'number', cell: ({ behind, behindBound }) => counted(behind, behindBound) },
        { label: t('oldest'), kind: 'wide', cell: ({ oldestAt }) => ago(oldestAt) },
        { label: t('deadLetters'), kind: 'wide number', cell: ({ deadLetters }) => number(deadLetters) },
      ],
    })}
    ${offers('saveForward') ? form(undefined, items.map(({ name }) => name)) : nothing}
  `,
});

export const forwards = listOf('forward', forwardForm);
export const bridges = listOf('bridge', bridgeForm);

function stateOf(forward) {
  const { severity, text } = forwardState(forward);
  return html`<span class="state ${severity}">${text}</span>`;
}
