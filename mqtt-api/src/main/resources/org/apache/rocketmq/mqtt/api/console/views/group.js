// SPDX-License-Identifier: Apache-2.0
/** One shared group. */
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { offers } from '../core/contract.js';
import { compact, counted, duration, moment, number, secondsSince, visible } from '../core/format.js';
import { go, link, replace } from '../core/route.js';
import { currentLanguage, rich, t } from '../core/texts.js';
import { memberTable } from '../parts/clients.js';
import { confirm } from '../parts/confirm.js';
import { figures } from '../parts/figures.js';
import { act } from '../parts/notice.js';
import { queueOf } from '../parts/queues.js';
import { unreachedNote, verdict } from '../parts/verdict.js';

/** @type {import('../core/page.js').View} */
export const group = {
  every: 2000,
  title: ({ id = '' }) => visible(id),
  async load({ id = '' }, signal) {
    if (queueOf(id)) return replace(link('queue', { name: queueOf(id) }));
    return call('group', { id, language: currentLanguage() }, { signal });
  },

  render: ({ group: one, findings, members, unreached }) => html`
    ${verdict(findings)} ${unreachedNote(unreached)}
    ${figures([
      { label: t('behind'), value: counted(one.behind, one.behindBound) },
      { label: t('group.oldest'), value: one.oldestAt ? duration(secondsSince(one.oldestAt)) : '–' },
      { label: t('group.arriving'), value: compact(one.arrivingPerSecond) },
      { label: t('group.finished'), value: compact(one.finishedPerSecond) },
      { label: t('group.members'), value: number(one.members) },
    ])}
    <div class="actions">
      <a class="button" href=${link('messages', { client: one.id })}>${t('client.messages')}</a>
      ${offers('moveGroup') ? html`<button @click=${() => move(one.id)}>${t('group.move')}</button>` : nothing}
      ${offers('deleteGroup') ? html`<button @click=${() => remove(one.id)}>${t('group.delete')}</button>` : nothing}
    </div>
    ${memberTable({
      caption: t('group.members'),
      empty: one.expiresAt ? rich('group.expires', { time: moment(one.expiresAt) }) : t('groupState.empty'),
      items: members,
    })}
  `,
};

async function move(id) {
  const fields = html`<label>${t('group.move.to')} <input type="datetime-local" name="to" /></label>`;
  const answer = await confirm({ title: t('group.move.title', { id }), text: t('group.move.text'), action: t('group.move.action'), fields });
  if (!answer) return;
  const to = answer.to ? new Date(answer.to).toISOString() : 'now';
  await act(() => call('moveGroup', { id, reason: answer.reason }, { body: { to } }), () => ({ text: t('group.moved', { id }) }));
}

async function remove(id) {
  const answer = await confirm({ title: t('group.delete.title', { id }), text: t('group.delete.text'), action: t('group.delete.action') });
  if (!answer) return;
  await act(
    () => call('deleteGroup', { id, reason: answer.reason }),
    () => {
      go(link('groups'));
      return { text: t('group.deleted', { id }) };
    },
  );
}
