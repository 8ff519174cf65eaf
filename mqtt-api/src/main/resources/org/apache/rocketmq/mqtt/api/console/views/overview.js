// SPDX-License-Identifier: Apache-2.0
import { html, nothing } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { counted, number } from '../core/format.js';
import { redraw } from '../core/page.js';
import { link } from '../core/route.js';
import { t } from '../core/texts.js';
import { attentionCard, loadAttention } from '../parts/attention.js';
import { figures } from '../parts/figures.js';
import { findingsOf, isHeard, symptomsOf } from '../parts/problems.js';
import { PERIODS, markList, trends } from '../parts/trends.js';
import { problemBox, verdict } from '../parts/verdict.js';

/** The last point is the present value for so long. */
const FRESH_MILLIS = 60000;
const PATIENCE_MILLIS = 200;

/** @type {import('../core/page.js').View} */
export const overview = {
  every: 5000,
  title: () => t('nav.overview'),

  tools: ({ period = PERIODS[0] }) =>
    html`<nav class="choice" aria-label=${t('time')}>
      ${PERIODS.map((one) => html`<a href=${link('overview', { period: one })} aria-current=${one === period ? 'page' : nothing}>${t(`period.${one}`)}</a>`)}
    </nav>`,

  async load({ period = PERIODS[0] }, signal) {
    const ask = (operation, params = {}) => settled(call(operation, params, { signal }));
    const [state, cluster, lists, hour, longer] = await Promise.all([
      call('overview', {}, { signal }),
      ask('cluster'),
      loadAttention(signal),
      ask('charts'),
      period === PERIODS[0] ? undefined : ask('charts', { period }),
    ]);
    const last = hour.items?.at(-1);
    const now = { ...(last && Date.now() - Date.parse(last.at) < FRESH_MILLIS ? last : {}), connections: connections(state) };
    return { state, cluster, absent: await loadAbsent(), lists, charts: longer ?? hour, now, admitted: admittedPerSecond(state) };
  },

  render: ({ state, cluster, absent, lists, charts, now, admitted }) => html`
    <div class="summary">${verdict(findings(state, lists))} ${figures([...admission(state, admitted), ...parts(state, cluster), waitingForAbsent(absent)])}</div>
    <div class="board">
      ${charts.problem ? problemBox(charts.problem) : trends(charts, now)}
      <div class="side">${attentionCard(lists)} ${charts.problem ? nothing : markList(charts)}</div>
    </div>
  `,
};

/** Without the metadata, the gateways still know their clients. */
const connections = ({ connected, gateways }) => connected ?? gateways.reduce((sum, gateway) => sum + (gateway.connections ?? 0), 0);

/** The latest count, and the request for the next one. */
const absent = { count: {}, counting: undefined };

/** A count asks the brokers, and the overview is needed most while they do not answer. So it does not wait long. */
async function loadAbsent() {
  absent.counting ??= settled(call('absentBacklog')).then((count) => {
    Object.assign(absent, { count, counting: undefined });
    redraw();
  });
  await Promise.race([absent.counting, new Promise((resume) => setTimeout(resume, PATIENCE_MILLIS))]);
  return absent;
}

function waitingForAbsent({ count: { behind, behindBound } }) {
  return { label: t('figure.absent'), href: link('clients', { state: 'away', sort: 'behind' }), value: counted(behind, behindBound) };
}

/** What each gateway had accepted at the last load. */
let before = { at: 0, accepted: new Map() };

/** Undefined without a recent load to compare with. */
function admittedPerSecond({ gateways }) {
  const last = before;
  before = { at: Date.now(), accepted: new Map(gateways.map(({ name, connects }) => [name, connects?.accepted ?? 0])) };
  const added = [...before.accepted].reduce((sum, [name, total]) => sum + Math.max(0, total - (last.accepted.get(name) || total)), 0);
  const millis = before.at - last.at;
  return millis > 0 && millis < FRESH_MILLIS ? Math.round((added * 1000) / millis) : undefined;
}

/** Shown only while clients wait, as when a fleet returns. */
function admission({ gateways }, admitted) {
  const waiting = gateways.reduce((sum, { connects }) => sum + (connects?.waiting ?? 0), 0);
  if (waiting === 0) return [];
  return [
    { label: t('figure.waiting'), value: number(waiting), severity: 'warning' },
    { label: t('figure.admitted'), value: admitted === undefined ? '–' : number(admitted) },
  ];
}

function findings({ verdict: judgement, problems }, lists) {
  if (problems.length > 0) return findingsOf(problems);
  const hasTrouble = lists.some(({ items }) => items.length > 0);
  return [hasTrouble ? { severity: 'warning', text: t('overview.clients') } : { severity: judgement, text: t(`overview.${judgement}`) }];
}

function parts({ gateways, fronts = [], sessions, retained }, { brokers, members, store }) {
  const count = (label, all, isWell) => {
    const well = all?.filter(isWell).length;
    return { label, href: link('cluster'), value: all ? `${well} / ${all.length}` : '–', severity: all && well === all.length ? 'ok' : well ? 'warning' : 'error' };
  };
  return [
    count(t('overview.gateways'), gateways, ({ state }) => state === 'ready'),
    ...(fronts.length ? [count(t('fronts'), fronts, ({ state }) => state === 'running')] : []),
    store ? count(t('store'), [store], ({ problem }) => !problem) : count(t('brokers'), brokers, ({ state }) => state === 'ok'),
    count(t('members'), members, (member) => isHeard(member) && symptomsOf(member).length === 0),
    { label: t('figure.sessions'), href: link('clients'), value: number(sessions) },
    { label: t('figure.retained'), href: link('retained'), value: number(retained) },
  ];
}
