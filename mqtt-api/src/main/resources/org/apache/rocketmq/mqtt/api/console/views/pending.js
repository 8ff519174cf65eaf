// SPDX-License-Identifier: Apache-2.0
/** What is not finished yet: delayed messages, awaited receipts and replays. */
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { gatewayName, moment, number, size, visible } from '../core/format.js';
import { go, link } from '../core/route.js';
import { t } from '../core/texts.js';
import { topicLink } from '../parts/client-tables.js';
import { cancelButton } from '../parts/delayed.js';
import { payloadStart } from '../parts/payload.js';
import { clientLink } from '../parts/receipts.js';
import { pager, table } from '../parts/table.js';
import { unreachedNote } from '../parts/verdict.js';

const LISTS = {
  delayed: { operation: 'listDelayed', columns: delayedColumns },
  receipts: { operation: 'listAwaitedReceipts', columns: receiptColumns },
  replays: { operation: 'listReplays', columns: replayColumns },
};

const chosen = ({ list = '' }) => (Object.hasOwn(LISTS, list) ? list : 'delayed');

/** @type {import('../core/page.js').View} */
export const pending = {
  every: 5000,
  title: () => t('nav.pending'),
  load: (params, signal) => call(LISTS[chosen(params)].operation, params, { signal }),

  render({ items, next, total, unreached }, params) {
    const name = chosen(params);
    const isPart = name === 'delayed' && total > 0;
    return html`
      <nav class="tabs" aria-label=${t('nav.pending')}>
        ${Object.keys(LISTS).map((list) => html`<a href=${link('pending', { list })} aria-current=${list === name ? 'page' : nothing}>${t(`pending.${list}`)}</a>`)}
      </nav>
      ${name === 'delayed' ? filters(params) : nothing} ${unreachedNote(unreached)}
      ${table({
        caption: t(`pending.${name}.caption`, { n: total }),
        empty: next ? t('clients.noneHere') : isPart ? t('delayed.noMatch') : t(`pending.${name}.none`),
        items,
        columns: LISTS[name].columns(),
      })}
      ${pager('pending', params, next)}
    `;
  },
};

function filters({ prefix = '', client = '' }) {
  const submit = (event) => {
    event.preventDefault();
    go(link('pending', Object.fromEntries(new FormData(event.target))));
  };
  return html`<form class="filters" @submit=${submit}>
    <label>${t('delayed.prefix')} <input name="prefix" .value=${prefix} autocomplete="off" /></label>
    <label>${t('message.publisher')} <input name="client" .value=${client} placeholder=${t('clientId')} autocomplete="off" /></label>
    <button>${t('clients.show')}</button>
  </form>`;
}

const messageLink = (id) => html`<a class="button" href=${link('message', { id })}>${t('pending.open')}</a>`;

/** @returns {import('../parts/table.js').Column[]} */
function delayedColumns() {
  return [
    { label: t('delayed.dueAt'), cell: ({ dueAt }) => moment(dueAt) },
    { label: t('topic'), cell: ({ message }) => topicLink(message) },
    { label: t('message.publisher'), kind: 'wide', cell: ({ message: { publisher } }) => (publisher ? clientLink({ client: publisher }) : t('message.backend')) },
    { label: t('message.payload'), kind: 'wide', cell: ({ message }) => (message.payload === undefined ? size(message.payloadBytes) : payloadStart(message)) },
    { label: t('actions'), cell: (one) => html`${messageLink(one.id)} ${cancelButton(one)}` },
  ];
}

/** @returns {import('../parts/table.js').Column[]} */
function receiptColumns() {
  return [
    { label: t('receipts.deadline'), cell: ({ deadline }) => moment(deadline) },
    { label: t('topic'), cell: topicLink },
    { label: t('client'), kind: 'wide', cell: clientLink },
    { label: t('receipts.reference'), kind: 'wide', cell: ({ reference }) => visible(reference) },
    { label: t('actions'), cell: ({ message }) => messageLink(message) },
  ];
}

/** @returns {import('../parts/table.js').Column[]} */
function replayColumns() {
  return [
    { label: t('client'), cell: clientLink },
    { label: t('filter'), cell: ({ filter }) => visible(filter) },
    { label: t('state'), cell: replayState },
    { label: t('trend.messages'), kind: 'wide number', cell: ({ messages }) => number(messages) },
    { label: t('replays.storedAt'), kind: 'wide', cell: ({ storedAt }) => moment(storedAt) },
    { label: t('gateway'), kind: 'wide', cell: ({ gateway }) => gatewayName(gateway) },
  ];
}

function replayState({ isLive, problem }) {
  const [severity, text] = problem ? ['error', problem] : isLive ? ['ok', t('replays.live')] : ['warning', t('replays.old')];
  return html`<span class="state ${severity}">${text}</span>`;
}
