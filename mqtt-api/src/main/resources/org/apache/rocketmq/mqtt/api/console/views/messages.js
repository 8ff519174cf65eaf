// SPDX-License-Identifier: Apache-2.0
/** The messages for a client or a shared group, and from a client. */
import { html } from '../lit/lit-html.js';
import { visible } from '../core/format.js';
import { link } from '../core/route.js';
import { rich, t } from '../core/texts.js';
import { deliveryQuestion } from '../parts/client-actions.js';
import { loadMessages, messageList } from '../parts/messages.js';

/** @type {import('../core/page.js').View} */
export const messages = {
  title: ({ client = '' }) =>
    rich('messages.of', { client: html`<a href=${link(client.startsWith('$share/') ? 'group' : 'client', { id: client })}>${visible(client)}</a>` }),
  load: ({ client = '', before }, signal) => loadMessages('clientMessages', { id: client, after: before }, signal),

  render: (page, params) => html`
    <p class="muted">${t('messages.help')}</p>
    ${messageList(page, 'messages', params, params.client)} ${deliveryQuestion(params.client)}
  `,
};
