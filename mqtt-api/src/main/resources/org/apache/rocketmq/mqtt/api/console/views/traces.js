// SPDX-License-Identifier: Apache-2.0
/** All traces, and the steps of one. */
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { offers } from '../core/contract.js';
import { gatewayName, moment, number, visible } from '../core/format.js';
import { go, link } from '../core/route.js';
import { t, word } from '../core/texts.js';
import { confirm } from '../parts/confirm.js';
import { act } from '../parts/notice.js';
import { pager, table } from '../parts/table.js';
import { unreachedNote } from '../parts/verdict.js';

const HOURS = [1, 4, 12];

/** @type {import('../core/page.js').View} */
export const traces = {
  every: 2000,
  title: ({ name }) => (name ? t('traces.one', { name }) : t('nav.traces')),
  load: ({ name, after }, signal) => (name ? call('trace', { name, after, limit: 200 }, { signal }) : call('traces', {}, { signal })),
  render: (data, params) => (data.trace ? steps(data, params) : all(data, params)),
};

function all({ items, unreached }, params) {
  return html`
    ${offers('startTrace') ? startForm(params) : nothing}
    ${table({
      caption: t('traces.caption'),
      empty: t('traces.none'),
      items,
      columns: [
        { label: t('traces.name'), cell: ({ name }) => html`<a href=${link('traces', { name })}>${name}</a>` },
        { label: t('traces.what'), cell: subject },
        { label: t('traces.until'), cell: ({ until }) => moment(until) },
        { label: t('traces.steps'), kind: 'number', cell: (trace) => number(trace.steps) },
        { label: t('actions'), cell: ({ name }) => (offers('deleteTrace') ? html`<button @click=${() => remove(name)}>${t('traces.delete')}</button>` : nothing) },
      ],
    })}
    ${unreachedNote(unreached)}
  `;
}

const subject = ({ client, filter }) => (client === undefined ? visible(filter) : html`<a href=${link('client', { id: client })}>${visible(client)}</a>`);

/** @param {Record<string, string>} params `client` is filled in. */
function startForm({ client = '' }) {
  return html`<form class="filters" @submit=${start}>
    <label>
      ${t('traces.of')}
      <select name="kind">
        ${['client', 'filter'].map((kind) => html`<option value=${kind}>${t(kind)}</option>`)}
      </select>
    </label>
    <label>${t('traces.text')} <input name="text" required autocomplete="off" value=${client} /></label>
    <label>${t('ban.for')} <select name="hours">${HOURS.map((n) => html`<option value=${n}>${t('ban.hours', { n })}</option>`)}</select></label>
    <button class="primary">${t('traces.start')}</button>
  </form>`;
}

/** @param {SubmitEvent} event */
function start(event) {
  event.preventDefault();
  const { kind, text, hours } = Object.fromEntries(new FormData(/** @type {HTMLFormElement} */ (event.target)));
  // Different for each trace, because a trace with the same name would be replaced.
  const name = `${String(text).replace(/[^A-Za-z0-9._-]+/g, '-').slice(0, 50)}-${Date.now().toString(36)}`;
  // A minute less than the longest time, because the clocks of the browser and the gateway differ.
  const until = new Date(Date.now() + Number(hours) * 3600000 - 60000).toISOString();
  return act(
    () => call('startTrace', { name }, { body: { [String(kind)]: text, until } }),
    () => {
      go(link('traces', { name }));
      return { text: t('traces.started', { name }) };
    },
  );
}

/** @param {string} name */
async function remove(name) {
  const answer = await confirm({ title: t('traces.delete.title', { name }), text: t('traces.delete.text'), action: t('traces.delete') });
  if (answer) await act(() => call('deleteTrace', { name, reason: answer.reason }), () => ({ text: t('traces.deleted', { name }) }));
}

function steps({ trace, items, next, unreached }, params) {
  return html`
    <p>${subject(trace)} · ${t('traces.until')} ${moment(trace.until)} ${trace.dropped ? html`· ${t('traces.dropped', { n: trace.dropped })}` : nothing}</p>
    ${table({
      caption: t('traces.recorded'),
      empty: t('traces.nothing'),
      items,
      columns: [
        { label: t('time'), cell: ({ at }) => moment(at) },
        { label: t('events.what'), cell: ({ kind }) => word('step', kind) },
        ...(trace.client === undefined ? [{ label: t('client'), cell: clientOf }] : []),
        { label: t('topic'), cell: ({ topic }) => (topic === undefined ? nothing : visible(topic)) },
        { label: 'QoS', kind: 'wide number', cell: ({ qos }) => qos },
        { label: t('traces.packet'), kind: 'wide number', cell: ({ packetId }) => packetId },
        { label: t('traces.details'), cell: stepDetails },
        { label: t('gateway'), kind: 'wide', cell: ({ gateway }) => gatewayName(gateway) },
      ],
    })}
    ${pager('traces', params, next)} ${unreachedNote(unreached)}
  `;
}

const clientOf = ({ client }) => (client === undefined ? t('message.backend') : visible(client));

function stepDetails({ kind, messageId, detail = '' }) {
  const [reason, ...more] = detail.split(': ');
  const text = kind === 'disconnected' ? [word('reason', reason), ...more].join(': ') : detail;
  return messageId === undefined ? text && visible(text) : html`<a href=${link('message', { id: messageId })}>${t('message')}</a>`;
}
