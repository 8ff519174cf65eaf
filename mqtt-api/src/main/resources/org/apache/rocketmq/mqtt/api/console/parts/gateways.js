// SPDX-License-Identifier: Apache-2.0
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { offers } from '../core/contract.js';
import { compact, gatewayName, moment, number, size } from '../core/format.js';
import { link } from '../core/route.js';
import { t, word } from '../core/texts.js';
import { confirm } from './confirm.js';
import { meter } from './figures.js';
import { act } from './notice.js';
import { table } from './table.js';

/** @param {any[]} gateways */
export function gatewayTable(gateways) {
  /** @type {import('./table.js').Column[]} */
  const columns = [
    { label: t('gateway'), cell: ({ name, host, addresses = [] }) => html`<strong>${gatewayName(name)}</strong><br /><small class="id">${[host, ...addresses].filter(Boolean).join(', ')}</small>` },
    { label: t('state'), cell: stateOf },
    { label: t('nav.clients'), kind: 'number', cell: ({ name, connections }) => html`<a href=${link('clients', { gateway: name })}>${number(connections)}</a>` },
    { label: t('gateway.rates'), kind: 'wide number', cell: ({ usage }) => `${compact(usage?.receivedPerSecond)} / ${compact(usage?.sentPerSecond)}` },
    { label: t('gateway.processor'), kind: 'wide', cell: ({ usage }) => (usage?.usedCores === undefined ? '–' : processor(usage)) },
    { label: t('gateway.heap'), kind: 'wide', cell: ({ usage }) => (usage ? heap(usage) : '–') },
    { label: t('gateway.startedAt'), kind: 'wide', cell: ({ startedAt, version }) => html`${moment(startedAt)}<br /><small>${version}</small>` },
  ];
  if (offers('drain')) columns.push({ label: t('actions'), cell: (gateway) => drainButton(gateway, gateways) });
  return table({ caption: t('overview.gateways'), columns, items: gateways, empty: t('overview.gateways.none') });
}

const processor = ({ usedCores, cores }) => meter(usedCores, cores, t('gateway.cores', { used: compact(usedCores), n: cores }));

const heap = ({ heapBytes, maxHeapBytes }) => meter(heapBytes, maxHeapBytes, `${size(heapBytes)} / ${size(maxHeapBytes)}`);

/** The reason is among the findings above the table. */
function stateOf({ state }) {
  return html`<span class="state ${state === 'ready' ? 'ok' : state === 'draining' ? 'warning' : 'error'}">${word('gatewayState', state)}</span>`;
}

function drainButton(gateway, all) {
  const { name, state } = gateway;
  if (state === 'draining') {
    const end = () => act(() => call('resume', { name }), () => ({ text: t('drain.ended', { name }) }));
    return offers('resume') ? html`<button @click=${end}>${t('drain.end')}</button>` : nothing;
  }
  return state === 'unreached' ? nothing : html`<button @click=${() => drain(gateway, all)}>${t('drain')}</button>`;
}

async function drain({ name, connections = 0 }, all) {
  const others = all.filter((one) => one.name !== name && one.state === 'ready').length;
  const answer = await confirm({
    title: t('drain.title', { name }),
    text: `${t('drain.text', { n: connections })} ${others ? t('drain.others', { n: others }) : t('drain.alone')}`,
    action: t('drain.action'),
    count: others ? 1 : connections,
  });
  if (answer) await act(() => call('drain', { name, reason: answer.reason }), () => ({ text: t('drain.started', { name }) }));
}
