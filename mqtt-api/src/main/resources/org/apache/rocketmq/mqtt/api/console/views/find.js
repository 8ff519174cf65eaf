// SPDX-License-Identifier: Apache-2.0
/** What a text may mean: a client, the beginning of client ids, a message or a topic. */
import { html, nothing } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { offers } from '../core/contract.js';
import { visible } from '../core/format.js';
import { link, replace } from '../core/route.js';
import { rich, t } from '../core/texts.js';
import { clientTable } from '../parts/clients.js';
import { problemBox, unreachedNote } from '../parts/verdict.js';

const SHOWN = 10;

/** A device that is not connected and has no session can have one. */
async function hasHistory(answer) {
  const { items = [], denials = [] } = await answer;
  return items.length > 0 || denials.length > 0;
}

/** A delayed message is in RocketMQ only from its time on. */
async function findMessage(ask, id) {
  const [stored, delayed] = await Promise.all([ask('message', { id }), ask('showDelayed', { id })]);
  return stored.id ? stored : delayed;
}

/** @type {import('../core/page.js').View} */
export const find = {
  title: () => t('find.title'),
  async load({ q = '', go }, signal) {
    const ask = (operation, params) => (offers(operation) && q ? settled(call(operation, params, { signal })) : { items: [] });
    const [refusals, exact, clients, message] = await Promise.all([
      ask('refusals', { limit: 1000 }),
      ask('clients', { id: [q] }),
      ask('clients', { prefix: q, limit: SHOWN }),
      // No message id is shorter; so a short text costs no search in the brokers.
      q.length >= 16 ? findMessage(ask, q) : {},
    ]);
    const isClient = exact.items?.length > 0 || (go && (await hasHistory(ask('clientEvents', { id: q, limit: 1 }))));
    const target = message.id ? link('message', { id: q }) : isClient ? link('client', { id: q }) : undefined;
    const isTopic = !target && q.includes('/') && clients.items?.length === 0 && (offers('subscribers') || offers('retained'));
    if (go && (target || isTopic) && !signal.aborted) replace(target ?? link('topics', { topic: q }));
    const refused = [...new Set((refusals.items ?? []).map(({ client }) => client).filter((id) => id?.startsWith(q)))].slice(0, SHOWN);
    return { clients, message, refused };
  },
  render: ({ clients, message, refused }, { q = '' }) =>
    q
      ? html`
          ${message.id ? html`<p><a href=${link('message', { id: q })}>${rich('find.message', { topic: visible(message.message.topic) })}</a></p>` : nothing}
          ${refused.map((id) => html`<p><span class="badge error">${t('top.refused.title')}</span> <a href=${link('client', { id })}>${visible(id)}</a></p>`)}
          ${clients.problem
            ? problemBox(clients.problem)
            : refused.length > 0 && clients.items.length === 0
              ? nothing
              : clientTable({ items: clients.items, caption: rich('find.clients', { q: visible(q) }), empty: t('find.noClients') })}
          ${unreachedNote(clients.unreached)}
          ${/^[\d.]+\.\d+$|^[\da-f]*:[\da-f:]+$/i.test(q)
            ? html`<p><a href=${link('clients', { address: q })}>${t('find.address', { q })}</a></p>
                <p><a href=${link('trouble', { list: 'refused', address: q })}>${t('find.refused', { q })}</a></p>`
            : nothing}
          ${offers('subscribeClient') && clients.items?.length === 0 && !message.id
            ? html`<p><a href=${link('client', { id: q })}>${rich('find.newClient', { q: visible(q) })}</a></p>`
            : nothing}
          ${clients.next ? html`<p><a href=${link('clients', { prefix: q })}>${t('find.more')}</a></p>` : nothing}
          ${offers('subscribers') || offers('retained')
            ? html`<p><a href=${link('topics', { topic: q })}>${rich('find.topic', { q: visible(q) })}</a></p>`
            : nothing}
        `
      : html`<p class="muted">${t('find.help')}</p>`,
};
