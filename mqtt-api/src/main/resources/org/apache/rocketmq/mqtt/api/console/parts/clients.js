// SPDX-License-Identifier: Apache-2.0
import { html, nothing } from '../lit/lit-html.js';
import { counted, gatewayName, moment, number, visible } from '../core/format.js';
import { link } from '../core/route.js';
import { t, word } from '../core/texts.js';
import { table } from './table.js';

/** @param {{protocol: string}} [connection] */
export const isAmqp = (connection) => connection?.protocol.startsWith('AMQP') ?? false;

/** @param {{protocol: string}} connection */
export const protocolOf = (connection) => (isAmqp(connection) ? connection.protocol : `MQTT ${connection.protocol}`);

/** A name that no login has checked is not the client's user. @param {{user?: string}} connection */
export const userOf = ({ user }) => (user === undefined ? html`<span class="muted" title=${t('user.anonymous.why')}>${t('user.anonymous')}</span>` : visible(user));

/** @param {{state: string}} client */
export function clientState({ state }) {
  return html`<span class="state ${state === 'connected' ? 'ok' : 'away'}">${word('clientState', state)}</span>`;
}

/**
 * @param {{items: any[], caption: unknown, empty: unknown, selected?: Set<string>, select?: (id: string) => void}} options
 */
export function clientTable({ items, caption, empty, selected, select }) {
  const box = ({ id, state }) =>
    state === 'connected'
      ? html`<input type="checkbox" aria-label=${t('clients.select', { id })} .checked=${selected?.has(id)} @change=${() => select?.(id)} />`
      : nothing;
  return table({
    caption,
    empty,
    items,
    columns: [
      ...(select ? [{ label: t('clients.selected'), cell: box }] : []),
      { label: t('client'), cell: ({ id }) => html`<a href=${link('client', { id })}>${visible(id)}</a>` },
      { label: t('state'), cell: clientState },
      { label: t('since'), cell: ({ connection, disconnectedAt }) => moment(connection?.connectedAt ?? disconnectedAt) },
      { label: t('behind'), kind: 'number', cell: (client) => waitingFor(client.connection ?? client) },
      { label: t('client.protocol'), kind: 'wide', cell: ({ connection }) => connection && html`<span class="item">${protocolOf(connection)}</span>` },
      { label: t('address'), kind: 'wide', cell: ({ connection }) => connection?.address },
      { label: t('user'), kind: 'wide', cell: ({ connection }) => connection && userOf(connection) },
      { label: t('gateway'), kind: 'wide', cell: ({ gateway }) => gatewayName(gateway) },
    ],
  });
}

const waitingFor = ({ behind, behindBound }) => counted(behind, behindBound);

/** The connected clients of a group or a queue. @param {{items: any[], caption: unknown, empty: unknown}} options */
export function memberTable(options) {
  return table({
    ...options,
    columns: [
      { label: t('client'), cell: ({ id }) => html`<a href=${link('client', { id })}>${visible(id)}</a>` },
      { label: t('group.inflight'), kind: 'number', cell: ({ connection }) => number(connection.inflight) },
      { label: t('client.connectedAt'), kind: 'wide', cell: ({ connection }) => moment(connection.connectedAt) },
      { label: t('address'), kind: 'wide', cell: ({ connection }) => connection.address },
      { label: t('gateway'), kind: 'wide', cell: ({ gateway }) => gatewayName(gateway) },
    ],
  });
}
