// SPDX-License-Identifier: Apache-2.0
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { offers } from '../core/contract.js';
import { moment } from '../core/format.js';
import { link } from '../core/route.js';
import { t } from '../core/texts.js';
import { confirm } from '../parts/confirm.js';
import { act } from '../parts/notice.js';
import { pager, table } from '../parts/table.js';
import { chooseTenant, offerTenants, tenantState } from '../parts/tenants.js';

/** @type {import('../core/page.js').View} */
export const tenants = {
  every: 5000,
  title: () => t('nav.tenants'),
  async load({ after }, signal) {
    const page = await call('tenants', { after }, { signal });
    offerTenants(page.items);
    return page;
  },
  render: ({ items, next }, params) => html`
    ${offers('saveTenant') ? form() : nothing}
    ${table({
      caption: t('tenants.caption'),
      empty: t('tenants.none'),
      items,
      columns: [
        { label: t('tenants.tenant'), cell: ({ name }) => html`<a href=${link('tenant', { name })}>${name}</a>` },
        { label: t('tenants.state'), cell: tenantState },
        { label: t('tenants.created'), kind: 'wide', cell: ({ createdAt }) => moment(createdAt) },
        { label: t('tenants.serverNames'), kind: 'wide', cell: ({ serverNames }) => serverNames.join(', ') },
        { label: t('actions'), cell: buttons },
      ],
    })}
    ${pager('tenants', params, next)}
  `,
};

function buttons({ name, state }) {
  if (state === 'deleting') return nothing;
  const open = html`<button @click=${() => chooseTenant(name)}>${t('tenants.open')}</button>`;
  if (!offers('deleteTenant')) return open;
  return html`${open}
    ${state === 'active'
      ? html`<button @click=${() => suspend(name)}>${t('tenants.suspend')}…</button>`
      : html`<button @click=${() => resume(name)}>${t('tenants.resume')}</button>`}
    <button @click=${() => remove(name)}>${t('tenants.delete')}…</button>`;
}

function form() {
  const submit = (event) => {
    event.preventDefault();
    const fields = /** @type {HTMLFormElement} */ (event.target);
    const { name, serverNames } = Object.fromEntries(new FormData(fields));
    const names = String(serverNames).split(/[\s,]+/).filter(Boolean);
    return act(
      () => call('saveTenant', { name }, { body: { serverNames: names.length ? names : undefined } }),
      () => {
        fields.reset();
        return { text: t('tenants.saved', { name }) };
      },
    );
  };
  return html`<form class="filters" @submit=${submit}>
    <label>${t('tokens.name')} <input name="name" required pattern="[a-z][a-z0-9_\\-]{0,31}" title=${t('tenants.validName')} autocomplete="off" /></label>
    <label>${t('tenants.serverNames')} <input name="serverNames" autocomplete="off" /></label>
    <button class="primary">${t('tenants.save')}</button>
  </form>`;
}

const resume = (name) => act(() => call('resumeTenant', { name }), () => ({ text: t('tenants.resumed', { name }) }));

async function suspend(name) {
  const answer = await confirm({ title: t('tenants.suspend.title', { name }), text: t('tenants.suspend.text'), action: t('tenants.suspend') });
  if (answer) await act(() => call('suspendTenant', { name, reason: answer.reason }), () => ({ text: t('tenants.suspended', { name }) }));
}

async function remove(name) {
  const answer = await confirm({
    title: t('tenants.delete.title', { name }),
    text: t('tenants.delete.text'),
    action: t('tenants.delete'),
    fields: html`<label>${t('tenants.delete.repeat')} <input name="repeated" required pattern=${name.replaceAll('-', '[\\-]')} autocomplete="off" /></label>`,
  });
  if (answer) await act(() => call('deleteTenant', { name, reason: answer.reason }), () => ({ text: t('tenants.deleted', { name }) }));
}
