// SPDX-License-Identifier: Apache-2.0
/** The messages for a client or a shared group, and from a client. */
import { html, nothing } from '../lit/lit-html.js';
import { visible } from '../core/format.js';
import { link } from '../core/route.js';
import { rich, t } from '../core/texts.js';
import { deliveryQuestion } from '../parts/client-actions.js';
import { loadMessages, messageList } from '../parts/messages.js';

/** @type {import('../core/page.js').View} */
export const messages = {
  title: ({ client = '' }) =>
    rich('messages.of', { client: html`<a href=${link(client.startsWith('$share/') ? 'group' : 'client', { id: client })}>${visible(client)}</a>` }),
  load: ({ client = '', direction, before }) => loadMessages('clientMessages', { id: client, direction, after: before }),

  render: (page, params) => html`
    <nav class="tabs" aria-label=${t('trend.messages')}>
      ${['to', 'from'].map(
        (direction) =>
          html`<a href=${link('messages', { client: params.client, direction })} aria-current=${direction === (params.direction ?? 'to') ? 'page' : nothing}>
            ${t(`messages.${direction}`)}
          </a>`,
      )}
    </nav>
    <p class="muted">${t(params.direction === 'from' ? 'messages.from.help' : 'messages.to.help')}</p>
    ${messageList(page, 'messages', params, params.client)} ${deliveryQuestion(params.client)}
  `,
};
