// SPDX-License-Identifier: Apache-2.0
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { offers } from '../core/contract.js';
import { moment, number, visible } from '../core/format.js';
import { t, word } from '../core/texts.js';
import { confirm } from './confirm.js';
import { act } from './notice.js';
import { table } from './table.js';

const SEVERITY = { running: 'ok', lost: 'error' };

/** A cluster without fronts has no table. @param {any[]} fronts */
export function frontTable(fronts = []) {
  /** @type {import('./table.js').Column[]} */
  const columns = [
    { label: t('front'), cell: ({ name, address }) => html`<strong class="id">${visible(name)}</strong><br /><small class="id">${address}</small>` },
    { label: t('state'), cell: stateOf },
    { label: t('nav.clients'), kind: 'number', cell: ({ connections }) => number(connections) },
    { label: t('front.links'), cell: ({ links, gateways }) => html`${number(links)}<br /><small class="id">${gateways.join(', ')}</small>` },
    { label: t('gateway.startedAt'), kind: 'wide', cell: ({ startedAt, version }) => (version ? html`${moment(startedAt)}<br /><small>${visible(version)}</small>` : t('front.starting')) },
  ];
  if (offers('forgetFront') && fronts.some(isGone)) {
    columns.push({ label: t('actions'), cell: (front) => (isGone(front) ? html`<button @click=${() => forget(front)}>${t('front.forget')}</button>` : nothing) });
  }
  return fronts.length ? table({ caption: t('fronts'), columns, items: fronts, empty: nothing }) : nothing;
}

const isGone = ({ links }) => links === 0;

function stateOf({ state, lostAt }) {
  return html`<span class="state ${SEVERITY[state] ?? 'warning'}">${word('frontState', state)}</span>${lostAt ? html`<br /><small>${moment(lostAt)}</small>` : nothing}`;
}

async function forget({ name }) {
  const answer = await confirm({ title: t('front.forget.title', { name }), text: t('front.forget.text'), action: t('front.forget.action') });
  if (answer) await act(() => call('forgetFront', { name, reason: answer.reason }), () => ({ text: t('front.forgotten', { name }) }));
}
