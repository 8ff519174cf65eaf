// SPDX-License-Identifier: Apache-2.0
/** The latest messages of a topic or a client, each with the way to its diagnosis. */
import { html, nothing } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { moment, size, visible } from '../core/format.js';
import { redraw } from '../core/page.js';
import { go, link } from '../core/route.js';
import { rich, t } from '../core/texts.js';
import { FORMATS, payloadAs } from './payload.js';
import { table } from './table.js';
import { problemBox, verdict } from './verdict.js';

/** A search reads a limited number of messages, so that of a quiet topic may need several. */
const MOST_SEARCHES = 5;
const MINUTES_BACK = [10, 60];
const PATIENCE_MILLIS = 100;

let format = FORMATS[0];
/** The latest search. Its page stays while the search is repeated. */
let last = {};

/** The rest of the page does not wait for a long search. @param {string} operation @param {Record<string, unknown>} parameters */
export async function loadMessages(operation, parameters) {
  const key = JSON.stringify([operation, parameters]);
  const own = (last = last.key === key ? last : { key });
  own.running ??= search(own, operation, parameters).finally(() => {
    own.running = undefined;
    if (last === own) redraw();
  });
  await Promise.race([own.running, new Promise((resume) => setTimeout(resume, PATIENCE_MILLIS))]);
  return own;
}

async function search(own, operation, parameters) {
  let page = await settled(call(operation, parameters));
  for (let i = 1; i < MOST_SEARCHES && last === own && page.items?.length === 0 && page.next; i++) {
    page = await settled(call(operation, { ...parameters, after: page.next }));
  }
  own.page = page;
}

/**
 * @param {any} search What `loadMessages` returned.
 * @param {string} view @param {Record<string, string>} params Of the view; `before` is a time.
 * @param {string} [client] Whom "Why?" is about.
 */
export function messageList({ page }, view, params, client) {
  if (!page) return html`<p class="muted" role="status">${t('messages.searching')}</p>`;
  if (page.problem) return problemBox(page.problem);
  const before = (time) => link(view, { ...params, before: time });
  const hasPayloads = page.items.some(({ message }) => message.payload !== undefined);
  /** @type {import('./table.js').Column[]} */
  const columns = [
    { label: t('message.storedAt'), cell: ({ storedAt }) => moment(storedAt) },
    ...(client ? [{ label: t('topic'), cell: ({ message: { topic } }) => html`<a href=${link('topics', { topic })}>${visible(topic)}</a>` }] : []),
    { label: t('message.publisher'), kind: 'wide', cell: publisherOf },
    { label: t('message.payload'), cell: ({ message }) => (hasPayloads ? payloadAs(message, format) : size(message.payloadBytes)) },
    { label: t('messages.delivery'), cell: (stored) => whyLink(stored, client) },
  ];
  return html`
    <div class="filters">${timeChoice(before, params.before)} ${hasPayloads ? formatChoice() : nothing}</div>
    ${page.silentBrokers.length ? verdict([{ severity: 'unknown', text: t('messages.silent', { brokers: page.silentBrokers.join(', ') }) }]) : nothing}
    ${table({
      caption: params.before ? rich('messages.before', { time: moment(params.before) }) : t('messages.latest'),
      empty: page.next ? rich('messages.noneSince', { time: moment(page.next) }) : t(client ? 'messages.noneOfClient' : 'messages.none'),
      items: page.items,
      columns,
    })}
    ${page.isComplete ? nothing : html`<p class="muted">${t('messages.incomplete')}</p>`}
    ${page.next ? html`<p class="actions"><a class="button" href=${before(page.next)}>${t('messages.older')}</a></p>` : nothing}
  `;
}

function publisherOf({ message: { publisher } }) {
  return publisher ? html`<a href=${link('client', { id: publisher })}>${visible(publisher)}</a>` : t('message.backend');
}

/** Of its own message, a client wants to know who else received it. */
function whyLink({ id, message }, client) {
  return html`<a class="button" href=${link('message', { id, client: message.publisher === client ? '' : client })}>${t('messages.why')}</a>`;
}

function timeChoice(before, chosen) {
  // A little later than the time that was asked for, so that its messages are on the page.
  const back = (minutes) => go(before(new Date(Date.now() - minutes * 0.9 * 60000).toISOString()));
  return html`<div class="choice" role="group" aria-label=${t('time')}>
      <button aria-pressed=${String(!chosen)} @click=${() => go(before(''))}>${t('messages.now')}</button>
      ${MINUTES_BACK.map((n) => html`<button @click=${() => back(n)}>${t('messages.ago', { n })}</button>`)}
    </div>
    <input type="datetime-local" aria-label=${t('messages.until')} @change=${({ target }) => target.value && go(before(new Date(target.value).toISOString()))} />`;
}

function formatChoice() {
  const choose = (wanted) => {
    format = wanted;
    redraw();
  };
  return html`<div class="choice" role="group" aria-label=${t('message.payload')}>
    ${FORMATS.map((one) => html`<button aria-pressed=${String(one === format)} @click=${() => choose(one)}>${t(`format.${one}`)}</button>`)}
  </div>`;
}
