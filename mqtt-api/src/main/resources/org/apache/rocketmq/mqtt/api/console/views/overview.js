// SPDX-License-Identifier: Apache-2.0
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { attention } from '../core/contract.js';
import { number } from '../core/format.js';
import { link } from '../core/route.js';
import { currentLanguage, hasText, t, word } from '../core/texts.js';
import { gatewayTable } from '../parts/gateways.js';
import { loadTop, needsAttention, topLists, topTable } from '../parts/top-lists.js';
import { verdict } from '../parts/verdict.js';

const SHOWN = 5;

/** @type {import('../core/page.js').View} */
export const overview = {
  every: 5000,
  title: () => t('nav.overview'),
  async load(params, signal, former) {
    const lists = topLists().filter(({ name }) => name in attention);
    const [cluster, ...pages] = await Promise.all([
      call('overview', {}, { signal }),
      ...lists.map((list) => loadTop(list, SHOWN, signal)),
    ]);
    const tops = lists.map((list, i) => ({ list, page: withoutKnown(onlyAlarming(pages[i], list), cluster) }));
    return { cluster, tops, rates: ratesSince(former, cluster), at: performance.now() };
  },
  render({ cluster, tops, rates }) {
    return html`
      ${verdict(findings(cluster, tops))}
      <dl class="figures">
        ${figure('connected', cluster.connected)} ${figure('sessions', cluster.sessions)} ${figure('retained', cluster.retained)}
        ${figure('received', rates.received)} ${figure('sent', rates.sent)}
      </dl>
      ${tops.length ? html`<h2>${t('overview.trouble')}</h2>` : nothing}
      <div class="columns">
        ${tops.map(
          ({ list, page }) => html`<section>
            ${topTable(list, page)}
            ${page.items?.length === SHOWN ? html`<a href=${link('trouble', { list: list.name })}>${t('overview.all')}</a>` : nothing}
          </section>`,
        )}
      </div>
      <h2>${t('overview.gateways')}</h2>
      ${gatewayTable(cluster.gateways)}
    `;
  },
};

/** Every client has some waiting messages now and then. */
function onlyAlarming(page, list) {
  return page.problem ? page : { ...page, items: page.items.filter((item) => needsAttention(list, item)) };
}

/** The findings name these gateways already. */
function withoutKnown(page, { unreached }) {
  return { ...page, unreached: page.unreached?.filter(({ gateway }) => !unreached.some((known) => known.gateway === gateway)) };
}

function findings({ verdict: judgement, problems }, tops) {
  if (judgement === 'ok' && tops.some(({ page }) => page.items?.length > 0)) return [{ severity: 'warning', text: t('overview.clients') }];
  if (problems.length === 0) return [{ severity: judgement, text: t(`overview.${judgement}`) }];
  return [...grouped(problems, title)].map(([text, same]) => ({
    severity: same[0].severity,
    text,
    advice: [remedy(same[0]), ...[...grouped(same, (each) => each.text)].map(([said, reports]) => detail(said, reports))],
  }));
}

/** A newer gateway may report a cause that has no text yet. */
function title({ kind, broker, cause }) {
  return hasText(`cause.${cause}`) ? t(`cause.${cause}`, { broker }) : word('trouble', kind);
}

/** In English, the detail has the remedy already. */
function remedy({ broker, cause }) {
  if (currentLanguage() === 'en' || !hasText(`remedy.${cause}`)) return nothing;
  return html`<span class="detail">${t(`remedy.${cause}`, { broker })}</span>`;
}

/** All gateways report the same problem of a broker, so it is shown once. The text is that of their logs. */
function detail(text, reports) {
  const gateways = reports.map(({ gateway }) => gateway).filter(Boolean);
  const where = gateways.length > 1 ? t('overview.onSeveral', { n: gateways.length }) : gateways.map((gateway) => t('overview.on', { gateway }));
  return html`<span class="detail">${where} <span lang="en">${text}</span></span>`;
}

function grouped(items, keyOf) {
  const groups = new Map();
  for (const item of items) groups.set(keyOf(item), [...(groups.get(keyOf(item)) ?? []), item]);
  return groups;
}

/** @param {string} name @param {number | undefined} value */
function figure(name, value) {
  return value === undefined ? nothing : html`<div><dt>${t(`figure.${name}`)}</dt><dd>${number(value)}</dd></div>`;
}

/** Messages per second since the former load. */
function ratesSince(former, cluster) {
  if (!former) return {};
  const seconds = (performance.now() - former.at) / 1000;
  const rate = (metric) => {
    const [before, now] = [total(former.cluster, metric), total(cluster, metric)];
    return now === undefined || before === undefined || now < before ? undefined : Math.round((now - before) / seconds);
  };
  return { received: rate('mqtt_publish_in_total'), sent: rate('mqtt_deliver_total') };
}

/** The sum of all gateways of the cluster; nothing if a gateway or the metric is missing. */
function total({ gateways: named, problems }, metric) {
  const gateways = named.filter(({ name }) => !problems.some(({ kind, gateway }) => kind === 'failed' && gateway === name));
  if (gateways.some(({ counters }) => counters?.[metric] === undefined)) return undefined;
  return gateways.reduce((sum, { counters }) => sum + counters[metric], 0);
}
