// SPDX-License-Identifier: Apache-2.0
import { html, nothing } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { offers } from '../core/contract.js';
import { ago, duration, gatewayName, moment, number, size, visible } from '../core/format.js';
import { prose } from '../core/prose.js';
import { link, replace } from '../core/route.js';
import { currentLanguage, t } from '../core/texts.js';
import { clientActions } from '../parts/client-actions.js';
import { deniedTable, eventTable, inflightTable, subscriptionTable } from '../parts/client-tables.js';
import { clientState, isAmqp, protocolOf, userOf } from '../parts/clients.js';
import { deadLetterTable } from '../parts/dead-letters.js';
import { figures } from '../parts/figures.js';
import { queueOf } from '../parts/queues.js';
import { subscribeForm } from '../parts/subscriptions.js';
import { problemBox, unreachedNote, verdict } from '../parts/verdict.js';

/** The session of a forward has its own view. */
const FORWARD = '$share//forward/';

/** @type {import('../core/page.js').View} */
export const client = {
  every: 2000,
  title: ({ id = '' }) => visible(id),
  async load({ id = '' }, signal) {
    if (id.startsWith(FORWARD)) return replace(link('forward', { name: id.slice(FORWARD.length) }));
    if (queueOf(id)) return replace(link('queue', { name: queueOf(id) }));
    const part = (operation, isWanted = true) =>
      offers(operation) && isWanted ? settled(call(operation, { id, limit: 100, language: currentLanguage() }, { signal })) : { items: [] };
    const [found, events, diagnosis] = await Promise.all([settled(call('client', { id }, { signal })), part('clientEvents'), part('diagnosis')]);
    const details = found.problem ? withoutSession(id, found.problem, events) : found;
    if (!details) return {};
    const [inflight, deadLetters] = await Promise.all([
      part('inflight', details.client.connection?.inflight > 0),
      part('deadLetters', details.deadLetters > 0),
    ]);
    return { details, events, diagnosis, inflight, deadLetters };
  },
  render({ details, events, diagnosis, inflight, deadLetters }, { id }) {
    if (!details) {
      const advice = offers('subscribeClient') ? t('subscriptions.early') : undefined;
      return html`${verdict([{ severity: 'error', text: t('client.unknown', { id }), advice }])} ${subscribeForm(id)}`;
    }
    return html`
      ${diagnosis.problem ? problemBox(diagnosis.problem) : verdict(diagnosis.items.map(withGroupLink))} ${unreachedNote(details.unreached)} ${clientActions(details.client)}
      ${details.traffic ? trafficOf(details.traffic) : nothing}
      <div class="columns">
        <section class="box">
          <h2>${t('client.connection')}</h2>
          ${facts(details.client)}
        </section>
        ${offers('clientEvents') ? html`<section>${eventTable(events)}</section>` : nothing}
      </div>
      ${deniedTable(events.denials)} ${isAmqp(details.client.connection) ? queueHint() : [subscriptionTable(details.subscriptions, id), subscribeForm(id)]} ${inflightTable(inflight)}
      ${deadLetterTable(deadLetters, id, details.deadLetters)}
    `;
  },
};

function trafficOf({ messagesIn, bytesIn, messagesOut, bytesOut, hasMoved }) {
  return html`<section class="traffic">
    <h2>${t(hasMoved ? 'traffic.moved' : 'traffic')}</h2>
    ${figures([
      { label: t('traffic.messagesIn'), value: number(messagesIn) },
      { label: t('traffic.bytesIn'), value: size(bytesIn) },
      { label: t('traffic.messagesOut'), value: number(messagesOut) },
      { label: t('traffic.bytesOut'), value: size(bytesOut) },
    ])}
  </section>`;
}

const queueHint = () => html`<p class="muted">${t('client.amqp')} <a href=${link('queues')}>${t('nav.queues')}</a></p>`;

function withGroupLink(finding) {
  const { group, advice } = finding;
  return group ? { ...finding, advice: html`${prose(advice)} <a href=${link('group', { id: group })}>${t('group.open')}</a>` } : finding;
}

/** A device without a stored session is unknown as soon as its connection ends, but its history tells why. */
function withoutSession(id, problem, { items = [], denials = [], unreached = [] }) {
  if (problem.status !== 404) throw problem;
  if (items.length === 0 && denials.length === 0) return undefined;
  const disconnectedAt = items.find(({ kind }) => kind === 'disconnected')?.at;
  return { client: { id, state: 'away', persistent: false, disconnectedAt }, subscriptions: [], behind: 0, isComplete: true, deadLetters: 0, unreached };
}

function facts(one) {
  const { connection, gateway, disconnectedAt, expiresAt, persistent } = one;
  const rows = [
    [t('state'), clientState(one)],
    [t('client.connectedAt'), connection && ago(connection.connectedAt)],
    [t('client.disconnectedAt'), disconnectedAt && ago(disconnectedAt)],
    [t('gateway'), gateway && gatewayName(gateway)],
    [t('address'), connection?.address],
    [t('user'), connection && [userOf(connection), connection.user === undefined ? html`<br /><small>${t('user.anonymous.why')}</small>` : nothing]],
    [t('client.protocol'), connection && protocolOf(connection)],
    [t('client.keepAlive'), connection && (connection.keepAliveSeconds ? duration(connection.keepAliveSeconds) : t('client.keepAlive.none'))],
    [t('client.session'), persistent ? t('client.session.kept') : t('client.session.clean')],
    [t('client.expiresAt'), expiresAt && moment(expiresAt)],
  ];
  return html`<dl class="facts">${rows.filter(([, value]) => value).map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;
}
