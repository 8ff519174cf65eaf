// SPDX-License-Identifier: Apache-2.0
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { offers } from '../core/contract.js';
import { moment, number, visible } from '../core/format.js';
import { go, link } from '../core/route.js';
import { t, word } from '../core/texts.js';
import { act } from '../parts/notice.js';
import { pager, table } from '../parts/table.js';

export const KINDS = ['connections', 'sessions', 'retained_bytes', 'groups', 'queues', 'exchanges', 'replays', 'delayed', 'receipts', 'topics'];
export const UNLIMITED = -1;

/** @type {import('../core/page.js').View} */
export const quotas = {
  title: () => t('nav.quotas'),
  async load({ user, after }, signal) {
    const [uses, refusals] = await Promise.all([call('quotas', { user, after }, { signal }), call('quotaRefusals', { user, limit: 20 }, { signal })]);
    return { uses, refusals };
  },
  render: ({ uses, refusals }, params) => html`
    ${offers('setQuota') ? limitForm() : nothing}
    ${table({
      caption: t('quotas.refusals'),
      empty: t('quotas.noRefusals'),
      items: refusals.items,
      columns: [
        ...names(),
        { label: t('quotas.count'), kind: 'number', cell: (one) => number(one.count) },
        { label: t('quotas.last'), cell: ({ at }) => moment(at) },
        { label: t('quotas.client'), kind: 'wide', cell: ({ client }) => visible(client) },
      ],
    })}
    ${searchForm(params)}
    ${table({
      caption: t('quotas.caption'),
      empty: t('quotas.none'),
      items: uses.items,
      columns: [
        ...names(),
        { label: t('quotas.used'), kind: 'number', cell: ({ used }) => (used === undefined ? nothing : number(used)) },
        { label: t('quotas.limit'), kind: 'number', cell: ({ limit }) => (limit === undefined ? t('quotas.unlimited') : number(limit)) },
        { label: t('actions'), cell: (one) => (mayRemove(one) ? html`<button @click=${() => remove(one)}>${t('quotas.remove')}</button>` : nothing) },
      ],
    })}
    ${pager('quotas', params, uses.next)}
  `,
};

/** Only an admin of the whole cluster changes the limits of a tenant. */
const mayRemove = ({ user, isOwn }) => isOwn && offers(/^\$tenant(:[\w-]+)?$/.test(user) ? 'limitTenant' : 'deleteQuota');

const nameOf = (user) => (user === '*' ? t('quotas.everyUser') : user === '$tenant' ? t('tenants.whole') : visible(user));

const names = () => [
  { label: t('quotas.user'), cell: ({ user }) => html`<a href=${link('quotas', { user })}>${nameOf(user)}</a>` },
  { label: t('quotas.kind'), cell: ({ kind }) => word('quotaKind', kind) },
];

const set = (user, kind, limit) => call('setQuota', { user, kind }, { body: { limit } });

function remove({ user, kind, limit }) {
  return act(
    () => call('deleteQuota', { user, kind }),
    () => ({ text: t('quotas.removed'), undo: () => set(user, kind, limit ?? UNLIMITED) }),
  );
}

function searchForm({ user = '' }) {
  const submit = (event) => {
    event.preventDefault();
    go(link('quotas', { user: String(new FormData(event.target).get('shown')) }));
  };
  return html`<form class="filters" @submit=${submit}>
    <label>${t('quotas.user')} <input name="shown" .value=${user} autocomplete="off" /></label>
    <button>${t('quotas.show')}</button>
  </form>`;
}

function limitForm() {
  const submit = (event) => {
    event.preventDefault();
    const { user, kind, limit } = Object.fromEntries(new FormData(event.target));
    act(
      () => set(user, kind, limit === '' ? UNLIMITED : Number(limit)),
      () => ({ text: t('quotas.saved') }),
    );
  };
  return html`<form class="filters" @submit=${submit}>
    <label>${t('quotas.who')} <input name="user" required autocomplete="off" /></label>
    <label>${t('quotas.kind')} <select name="kind">${KINDS.map((kind) => html`<option value=${kind}>${word('quotaKind', kind)}</option>`)}</select></label>
    <label>${t('quotas.limit')} <input name="limit" type="number" min="0" placeholder=${t('quotas.unlimited')} /></label>
    <button class="primary">${t('quotas.set')}</button>
  </form>`;
}
