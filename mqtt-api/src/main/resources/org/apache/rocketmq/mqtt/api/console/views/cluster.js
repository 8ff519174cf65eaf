// SPDX-License-Identifier: Apache-2.0
/** The processes of the cluster, and what they use. */
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { duration, number, visible } from '../core/format.js';
import { prose } from '../core/prose.js';
import { t, word } from '../core/texts.js';
import { brokerTable } from '../parts/brokers.js';
import { frontTable } from '../parts/fronts.js';
import { gatewayTable } from '../parts/gateways.js';
import { findingsOf, isHeard, symptomsOf } from '../parts/problems.js';
import { table } from '../parts/table.js';
import { verdict } from '../parts/verdict.js';

/** The address of the metadata within a single gateway, which has no port for it. */
const ALONE = 'alone';

/** @type {import('../core/page.js').View} */
export const cluster = {
  every: 5000,
  title: () => t('nav.cluster'),

  async load(_, signal) {
    const [state, system] = await Promise.all([call('overview', {}, { signal }), call('cluster', {}, { signal })]);
    return { state, system };
  },

  render: ({ state, system }) => html`
    ${state.problems.length ? verdict(findingsOf(state.problems)) : nothing}
    ${gatewayTable(state.gateways.map((gateway) => ({ ...gateway, usage: system.gateways.find(({ name }) => name === gateway.name) })))}
    ${frontTable(state.fronts)}
    ${system.store ? storeBox(system.store) : html`${brokerTable(system.brokers, state.problems)} ${findingTable(system.findings)}`}
    <div class="columns">
      <section>${memberTable(system.members)}</section>
      ${webhookBox(system.webhook)}
    </div>
  `,
};

function storeBox({ name, problem }) {
  return html`<section class="box">
    <h2>${t('store')}</h2>
    <p><code class="id">${name}</code> <span class="state ${problem ? 'error' : 'ok'}">${problem ? visible(problem) : t('brokerState.ok')}</span></p>
  </section>`;
}

function findingTable(items) {
  return table({
    caption: t('check'),
    empty: t('check.none'),
    items,
    columns: [
      { label: t('broker'), cell: ({ broker }) => visible(broker) },
      { label: t('state'), cell: ({ severity }) => html`<span class="state ${severity === 'error' ? 'error' : 'away'}">${word('checkSeverity', severity)}</span>` },
      { label: t('check.setting'), cell: ({ key, found, expected }) => html`<code class="id">${key}=${found}</code><br /><small>${t('check.expected', { expected })}</small>` },
      { label: t('check.meaning'), kind: 'wide', cell: ({ meaning }) => html`<span lang="en">${prose(meaning)}</span>` },
    ],
  });
}

function memberTable(items = []) {
  return table({
    caption: t('members'),
    empty: t('trouble.metadata'),
    items,
    columns: [
      { label: t('address'), cell: ({ address }) => (address === ALONE ? t('members.alone') : address) },
      { label: t('members.role'), cell: ({ role }) => word('memberRole', role.split(', ')[0].toLowerCase()) },
      { label: t('state'), cell: memberState },
    ],
  });
}

function memberState(member) {
  const wrong = symptomsOf(member).map((symptom) => word('memberState', symptom));
  if (!isHeard(member)) wrong.push(t('members.silent', { time: duration(member.silentMillis / 1000) }));
  return wrong.length ? html`<span class="state error">${wrong.join(', ')}</span>` : html`<span class="state ok">${t('brokerState.ok')}</span>`;
}

function webhookBox(webhook) {
  const rows = webhook && [
    [t('address'), webhook.host],
    [t('webhook.lag'), duration(webhook.lagMillis / 1000)],
    [t('webhook.accepted'), number(webhook.accepted)],
    [t('webhook.failed'), number(webhook.failed)],
    [t('webhook.problem'), webhook.problem && visible(webhook.problem)],
  ];
  return html`<section class="box">
    <h2>${t('webhook')}</h2>
    ${rows
      ? html`<dl class="facts">${rows.filter(([, value]) => value).map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`
      : html`<p class="calm">${prose(t('webhook.none'))}</p>`}
  </section>`;
}
