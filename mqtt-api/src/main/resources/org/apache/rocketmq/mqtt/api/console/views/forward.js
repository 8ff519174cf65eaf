// SPDX-License-Identifier: Apache-2.0
/** One forward or bridge. */
import { html, nothing } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { offers } from '../core/contract.js';
import { counted, duration, gatewayName, number, secondsSince, visible } from '../core/format.js';
import { go, link, replace } from '../core/route.js';
import { t } from '../core/texts.js';
import { bridgeFacts, bridgeForm, filterLines } from '../parts/bridges.js';
import { confirm } from '../parts/confirm.js';
import { deadLetterTable } from '../parts/dead-letters.js';
import { figures } from '../parts/figures.js';
import { forwardForm, forwardState, kindOf } from '../parts/forwards.js';
import { act } from '../parts/notice.js';
import { verdict } from '../parts/verdict.js';

/** @type {{name: string, isAccepted: boolean, status?: number, text: string} | undefined} The answer to the last test. */
let trial;

/** @returns {import('../core/page.js').View} */
const viewOf = (kind) => ({
  every: 2000,
  title: ({ name = '' }) => visible(name),
  async load({ name = '' }, signal) {
    const one = await call('showForward', { name }, { signal });
    if (kindOf(one) !== kind) return replace(link(kindOf(one), { name }));
    return { one, deadLetters: one.deadLetters > 0 ? await settled(call('deadLetters', { id: one.session, limit: 100 }, { signal })) : { items: [] } };
  },

  render: ({ one, deadLetters }) => html`
    ${verdict([forwardState(one)])}
    ${figures([
      { label: t('behind'), value: counted(one.behind, one.behindBound) },
      { label: t('group.oldest'), value: one.oldestAt ? duration(secondsSince(one.oldestAt)) : '–' },
      { label: t('forward.forwarded'), value: number(one.forwarded) },
      { label: t('deadLetters'), value: number(one.deadLetters) },
    ])}
    <div class="actions">
      ${offers('testForward') ? html`<button @click=${(event) => test(one.name, event.target)}>${one.bridge ? t('bridge.test') : t('forward.test')}</button>` : nothing}
      ${offers('movePosition') ? html`<button @click=${() => move(one)}>${t('group.move')}</button>` : nothing}
      ${offers('deleteForward') ? html`<button @click=${() => remove(one.name, kind)}>${t('group.delete')}</button>` : nothing}
    </div>
    ${trial?.name === one.name ? answerOf(trial, one.bridge) : nothing}
    <div class="box">${facts(one)}</div>
    ${offers('saveForward') ? (one.bridge ? bridgeForm : forwardForm)(one) : nothing} ${deadLetterTable(deadLetters, one.session, one.deadLetters, one.name)}
  `,
});

export const forward = viewOf('forward');
export const bridge = viewOf('bridge');

const httpFacts = ({ mode, batchSize, maxRequests, isSigned, hasToken }) => [
  [t('forward.mode'), t(`forward.mode.${mode}`)],
  [t('forward.batchSize'), number(batchSize)],
  [t('forward.maxRequests'), number(maxRequests)],
  [t('forward.secret'), isSigned ? t('yes') : t('no')],
  [t('forward.token'), hasToken ? t('yes') : t('no')],
];

function facts(one) {
  const rows = [['URL', visible(one.url)], [t('filter'), filterLines(one)], ...(one.bridge ? bridgeFacts : httpFacts)(one), [t('gateway'), one.gateway ? gatewayName(one.gateway) : '–']];
  return html`<dl class="facts">${rows.map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;
}

async function test(name, button) {
  trial = undefined;
  button.disabled = true;
  await act(
    () => call('testForward', { name }).finally(() => (button.disabled = false)),
    (answer) => {
      trial = { name, ...answer };
      return undefined;
    },
  );
}

function answerOf({ isAccepted, status, text }, bridge) {
  if (bridge) return verdict([isAccepted ? { severity: 'ok', text: t('bridge.test.accepted') } : { severity: 'error', text: t('bridge.failing'), advice: visible(text) }]);
  const finding = status ? t(isAccepted ? 'forward.test.accepted' : 'forward.test.failed', { status: String(status) }) : t('forward.test.silent');
  return html`${verdict([{ severity: isAccepted ? 'ok' : 'error', text: finding }])} ${text ? html`<pre class="payload" tabindex="0">${text}</pre>` : nothing}`;
}

async function move({ name, session }) {
  const fields = html`<label>${t('group.move.to')} <input type="datetime-local" name="to" /></label>`;
  const answer = await confirm({ title: t('group.move.title', { id: name }), text: t('forward.move.text'), action: t('group.move.action'), fields });
  if (!answer) return;
  const to = answer.to ? new Date(answer.to).toISOString() : 'now';
  await act(() => call('movePosition', { id: session, reason: answer.reason }, { body: { to } }), () => ({ text: t('group.moved', { id: name }) }));
}

async function remove(name, kind) {
  const answer = await confirm({ title: t(`${kind}.delete.title`, { name }), text: t('forward.delete.text'), action: t(`${kind}.delete.action`) });
  if (!answer) return;
  await act(
    () => call('deleteForward', { name, reason: answer.reason }),
    () => {
      go(link(`${kind}s`));
      return { text: t(`${kind}.deleted`, { name }) };
    },
  );
}
