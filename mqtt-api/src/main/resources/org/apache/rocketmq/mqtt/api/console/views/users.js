// SPDX-License-Identifier: Apache-2.0
/** The users in the metadata and in the files of the gateways. */
import { html, nothing } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { scope } from '../core/contract.js';
import { visible } from '../core/format.js';
import { prose } from '../core/prose.js';
import { go, link } from '../core/route.js';
import { t } from '../core/texts.js';
import { confirm } from '../parts/confirm.js';
import { act } from '../parts/notice.js';
import { lacksRules, sharingNote } from '../parts/sharing.js';
import { pager, table } from '../parts/table.js';
import { problemBox, unreachedNote } from '../parts/verdict.js';

/** @type {import('../core/page.js').View} */
export const users = {
  title: () => t('nav.users'),
  async load({ prefix, after }, signal) {
    const [page, isShared] = await Promise.all([settled(call('users', { prefix, after }, { signal })), lacksRules(signal)]);
    return { ...page, isShared };
  },

  render({ problem, items, next, unreached, isShared }, params) {
    if (problem) return problem.status === 409 ? html`<p class="empty">${prose(t(scope.isOwn ? 'users.noFile.tenant' : 'users.noFile'))}</p>` : problemBox(problem);
    return html`
      ${sharingNote(isShared)}
      <form class="filters" @submit=${save}>
        <label>${t('tokens.name')} <input name="name" required autocomplete="off" /></label>
        <label>${t('users.password')} <input name="password" type="password" required autocomplete="new-password" /></label>
        <label class="check"><input type="checkbox" name="scram" /> ${t('users.scram')}</label>
        <button class="primary">${t('users.save')}</button>
        <label class="apart">
          ${t('users.prefix')}
          <input .value=${params.prefix ?? ''} autocomplete="off" @change=${({ target }) => go(link('users', { prefix: target.value }))} />
        </label>
      </form>
      ${table({
        caption: t('users.caption'),
        empty: t('users.none'),
        items,
        columns: [
          { label: t('user'), cell: ({ name }) => html`<a href=${link('clients', { user: name })}>${visible(name)}</a>` },
          { label: t('kept.label'), cell: ({ source }) => t(`kept.${source}`) },
          { label: t('overview.gateways'), cell: whereOf },
          { label: t('actions'), cell: ({ name }) => html`<button @click=${() => remove(name)}>${t('users.remove')}</button>` },
        ],
      })}
      ${pager('users', params, next)} ${unreached.length ? unreachedNote(unreached) : nothing}
    `;
  },
};

function whereOf({ missingOn }) {
  return missingOn.length
    ? html`<span class="state warning">${t('users.missing', { gateways: missingOn.join(', ') })}</span>`
    : html`<span class="state ok">${t('users.everywhere')}</span>`;
}

/** A gateway that may not obey the change yet must not go unnoticed. */
function told(key, { name, unreached }) {
  const missed = unreached.map(({ gateway, reason }) => t('users.missed', { gateway, reason }));
  return { text: [t(key, { name }), ...missed].join(' '), isFailure: missed.length > 0 };
}

/** @param {SubmitEvent} event */
function save(event) {
  event.preventDefault();
  const form = /** @type {HTMLFormElement} */ (event.target);
  const { name, password, scram } = Object.fromEntries(new FormData(form));
  return act(
    () => call('putUser', { name }, { body: { password, scram: scram === 'on' } }),
    (changed) => {
      form.reset();
      return told(changed.existed ? 'users.changed' : 'users.added', changed);
    },
  );
}

async function remove(name) {
  const answer = await confirm({ title: t('users.remove.title', { name }), text: t('users.remove.text'), action: t('users.remove.action') });
  if (answer) await act(() => call('deleteUser', { name, reason: answer.reason }), (changed) => told('users.removed', changed));
}
