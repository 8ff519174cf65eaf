// SPDX-License-Identifier: Apache-2.0
/** Publishes a message, and shows what a topic receives. */
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { offers } from '../core/contract.js';
import { visible } from '../core/format.js';
import { redraw } from '../core/page.js';
import { link } from '../core/route.js';
import { rich, t } from '../core/texts.js';
import { act } from '../parts/notice.js';
import { payloadView } from '../parts/payload.js';
import { resultOf, severityOf } from '../parts/receipts.js';
import { isReceiving, receive, receivedMessages } from '../parts/received.js';
import { verdict } from '../parts/verdict.js';

/** @type {{address?: string, isWaiting?: boolean, published?: any}} The last message, and the view that published it. */
let last = {};

/** @type {import('../core/page.js').View} */
export const publish = {
  get every() {
    return isReceiving() ? 1000 : undefined;
  },
  title: () => t('nav.publish'),
  load: async (_, signal) => ({ received: await receive(signal) }),
  render: ({ received }, { client = '', topic = '' }) => html`<div class="columns">
    <section>
      <h2>${t('publish.submit')}</h2>
      ${publishForm(client, topic)} ${outcome()}
    </section>
    ${offers('subscribe') && !client
      ? html`<section>
          <h2>${t('received.start')}</h2>
          ${receivedMessages(received, topic)}
        </section>`
      : nothing}
  </div>`,
};

/** @param {string} client Receives the message, if it is not empty. @param {string} topic */
const publishForm = (client, topic) =>
  html`<form class="publish" @submit=${submit} @input=${enableFields}>
    ${client
      ? html`<label>${t('clientId')} <input name="client" required .value=${client} autocomplete="off" /></label>`
      : html`<label>${t('topic')} <input name="topic" required .value=${topic} placeholder="factory/1/command" autocomplete="off" /></label>`}
    <label>${t('message.payload')} <textarea name="payload" rows="6" spellcheck="false"></textarea></label>
    <div class="filters">
      <label>${t('publish.delay')} <input name="delaySeconds" type="number" min="0" max="42949669" placeholder="0" /></label>
      <label>${t('publish.wait')} <select name="wait">${['', 'receipt', 'answer'].map((one) => html`<option value=${one}>${t(`publish.wait.${one || 'none'}`)}</option>`)}</select></label>
      <label>${t('publish.timeout')} <input name="timeoutSeconds" type="number" min="1" max="300" value="10" disabled /></label>
      <label class="check"><input type="checkbox" name="receipt" /> ${t('publish.receipt')}</label>
    </div>
    <details>
      <summary>${t('publish.properties')}</summary>
      <div class="filters">
        <label>${t('message.contentType')} <input name="contentType" placeholder="application/json" autocomplete="off" /></label>
        <label>${t('publish.expiry')} <input name="expirySeconds" type="number" min="1" max="4294967295" /></label>
        <label>${t('message.responseTopic')} <input name="responseTopic" autocomplete="off" /></label>
        <label>${t('message.correlationData')} <input name="correlationData" autocomplete="off" /></label>
        <label>${t('publish.userProperties')} <textarea name="userProperties" rows="2" spellcheck="false" placeholder="unit=celsius"></textarea></label>
      </div>
    </details>
    <div class="filters">
      <label>QoS <select name="qos">${[1, 0, 2].map((qos) => html`<option>${qos}</option>`)}</select></label>
      ${client ? nothing : html`<label class="check"><input type="checkbox" name="retain" /> ${t('publish.retain')}</label>`}
      <button class="primary">${t('publish.submit')}</button>
    </div>
  </form>`;

/** @param {SubmitEvent} event */
async function submit(event) {
  event.preventDefault();
  const { qos, retain, receipt, delaySeconds, wait, timeoutSeconds, client, topic, payload, ...properties } = Object.fromEntries(new FormData(/** @type {HTMLFormElement} */ (event.target)));
  const delay = Number(delaySeconds ?? 0) || undefined;
  const body = { client, topic, payload, ...propertiesOf(properties), qos: Number(qos), retain: retain === 'on', receipt: receipt ? 'true' : undefined, delaySeconds: delay };
  // If the gateway receives the request twice, it stores the message once.
  const headers = { 'Idempotency-Key': `console-${Date.now()}-${Math.random()}` };
  const own = (last = { address: location.hash, isWaiting: Boolean(wait) });
  redraw();
  await act(
    () => call('publish', { wait, timeoutSeconds }, { body, headers }).finally(() => (own.isWaiting = false)),
    (published) => {
      if (wait) own.published = published;
      const id = offers('message') ? html`<a href=${link('message', { id: published.id })}>${visible(published.id)}</a>` : visible(published.id);
      return { text: delay ? rich('publish.delayed', { id }) : rich('publish.done', { id }) };
    },
  );
}

/** Leaves out the empty fields. @param {Record<string, any>} fields */
function propertiesOf({ expirySeconds, userProperties, ...texts }) {
  const pairs = userProperties.split(/\r?\n/).filter(Boolean).map((line) => line.split(/=(.*)/s));
  return {
    ...Object.fromEntries(Object.entries(texts).filter(([, value]) => value)),
    expirySeconds: Number(expirySeconds) || undefined,
    userProperties: pairs.length ? pairs.map(([name, value = '']) => ({ name, value })) : undefined,
  };
}

/** A delayed message cannot be waited for, and the time limit belongs to a wait. */
function enableFields({ currentTarget: { delaySeconds, wait, timeoutSeconds } }) {
  wait.disabled = Number(delaySeconds.value) > 0;
  timeoutSeconds.disabled = wait.disabled || !wait.value;
}

/** What came back for the last message. */
function outcome() {
  if (last.address !== location.hash) return nothing;
  if (last.isWaiting) return html`<p class="muted" role="status">${t('publish.waiting')}</p>`;
  if (!last.published) return nothing;
  const { receipt, answer } = last.published;
  if (receipt) return verdict([{ severity: severityOf(receipt), text: resultOf(receipt), advice: receipt.client && visible(receipt.client) }]);
  return answer
    ? html`${verdict([{ severity: 'ok', text: t('publish.answered'), advice: answer.publisher && visible(answer.publisher) }])} ${payloadView(answer)}`
    : verdict([{ severity: 'warning', text: t('publish.timeUp'), advice: t('publish.timeUp.advice') }]);
}
