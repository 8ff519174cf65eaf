// SPDX-License-Identifier: Apache-2.0
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { gatewayName, moment, visible } from '../core/format.js';
import { go, link } from '../core/route.js';
import { t, word } from '../core/texts.js';
import { pager, table } from '../parts/table.js';
import { unreachedNote } from '../parts/verdict.js';

const KINDS = ['change', 'publish', 'access'];

/** @type {import('../core/page.js').View} */
export const audit = {
  title: () => t('nav.audit'),
  load: (params, signal) => call('audit', { kind: KINDS[0], ...params, limit: 50 }, { signal }),

  render: ({ items, next, unreached }, params) => html`
    ${filterForm(params)}
    ${table({
      caption: t(`auditKind.${params.kind ?? KINDS[0]}`),
      empty: t('audit.none'),
      items,
      columns: [
        { label: t('time'), cell: ({ at }) => moment(at) },
        { label: t('audit.who'), cell: caller },
        { label: t('audit.action'), cell: ({ action, count }) => html`${visible(action)} ${count > 1 ? html`<small>${t('audit.count', { n: count })}</small>` : nothing}` },
        { label: t('reason'), cell: ({ reason = '' }) => visible(reason) },
        { label: t('audit.result'), kind: 'number', cell: ({ result }) => result },
        { label: t('address'), kind: 'wide', cell: ({ address }) => address },
        { label: t('gateway'), kind: 'wide', cell: ({ gateway }) => gatewayName(gateway) },
      ],
    })}
    ${pager('audit', params, next)} ${unreachedNote(unreached)}
  `,
};

/** A wrong password has a name but no role. */
function caller({ who, role, via = 'token' }) {
  return role ? html`${visible(who)} <small>(${word('role', role)}, ${word('via', via)})</small>` : visible(who || '–');
}

function filterForm({ kind = KINDS[0], who = '', text = '' }) {
  const submit = (event) => {
    event.preventDefault();
    go(link('audit', Object.fromEntries(new FormData(event.target))));
  };
  return html`<form class="filters" @submit=${submit}>
    <label>${t('bans.kind')} <select name="kind">${KINDS.map((one) => html`<option value=${one} .selected=${one === kind}>${t(`auditKind.${one}`)}</option>`)}</select></label>
    <label>${t('audit.who')} <input name="who" .value=${who} autocomplete="off" /></label>
    <label>${t('audit.text')} <input name="text" .value=${text} autocomplete="off" /></label>
    <button class="primary">${t('clients.show')}</button>
  </form>`;
}
