// SPDX-License-Identifier: Apache-2.0
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { offers, scope } from '../core/contract.js';
import { moment, visible } from '../core/format.js';
import { t, word } from '../core/texts.js';
import { ban } from '../parts/ban.js';
import { act } from '../parts/notice.js';
import { table } from '../parts/table.js';

/** @type {import('../core/page.js').View} */
export const bans = {
  title: () => t('nav.bans'),
  load: (_, signal) => call('bans', {}, { signal }),
  render: ({ items }) => html`
    ${offers('ban') ? banForm() : nothing}
    ${table({
      caption: t('bans.caption'),
      empty: t('bans.none'),
      items,
      columns: [
        { label: t('bans.kind'), cell: ({ kind }) => word('banKind', kind) },
        { label: t('bans.who'), cell: ({ who }) => visible(who) },
        { label: t('bans.until'), cell: ({ until }) => (until ? moment(until) : t('ban.forever')) },
        { label: t('actions'), cell: (one) => (offers('unban') ? html`<button @click=${() => end(one)}>${t('bans.end')}</button>` : nothing) },
      ],
    })}
  `,
};

function end({ kind, who, until }) {
  return act(
    () => call('unban', { kind, who }),
    () => ({ text: t('bans.ended', { who }), undo: () => call('ban', { kind, who }, { body: { until } }) }),
  );
}

function banForm() {
  const submit = (event) => {
    event.preventDefault();
    const { kind, who } = Object.fromEntries(new FormData(event.target));
    ban(String(kind), String(who).trim());
  };
  return html`<form class="filters" @submit=${submit}>
    <label>${t('bans.kind')} <select name="kind">${['client', 'user', ...(scope.tenant ? [] : ['address'])].map((kind) => html`<option value=${kind}>${word('banKind', kind)}</option>`)}</select></label>
    <label>${t('bans.who')} <input name="who" required autocomplete="off" /></label>
    <button class="primary">${t('client.ban')}</button>
  </form>`;
}
