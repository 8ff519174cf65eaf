// SPDX-License-Identifier: Apache-2.0
/** The figures of the cluster: each with its present value, its change and its chart. */
import { html, nothing } from '../lit/lit-html.js';
import { compact, gatewayName, moment, number } from '../core/format.js';
import { rich, t } from '../core/texts.js';
import './chart.js';

const PERIOD_SECONDS = { hour: 3600, day: 86400, week: 604800 };
const SHOWN_MARKS = 4;

export const PERIODS = Object.keys(PERIOD_SECONDS);

const TRENDS = [
  { name: 'connections', isLarge: true, series: [['connections', 'series-1']] },
  { name: 'messages', isLarge: true, unit: 'perSecond', series: [['received', 'series-2'], ['sent', 'series-3']] },
  { name: 'storeMillis', hasGaps: true, unit: 'millis', series: [['storeMillis', 'series-1']] },
  { name: 'backlog', unit: 'atLeast', series: [['backlog', 'series-4']] },
  { name: 'discarded', unit: 'perSecond', series: [['discarded', 'series-5']] },
];

/**
 * @param {any} page Of the charts.
 * @param {Record<string, number | undefined>} now The present value of each series.
 */
export function trends(page, now) {
  const { times, points } = everyStep(page);
  return html`<div class="trends">
    ${TRENDS.map(({ name, isLarge, hasGaps, unit, series }) => {
      const chart = {
        times,
        unit: unit ? t(`unit.${unit}`) : '',
        marks: page.marks.filter(({ kind }) => kind !== 'drop' || name === 'connections'),
        series: series.map(([key, colour]) => ({ label: t(`series.${key}`), colour, hasGaps, values: points.map((point) => point?.[key] ?? null) })),
      };
      return html`<section class="card trend ${isLarge ? 'large' : ''}">
        <h2>${t(`trend.${name}`)}</h2>
        <div class="values">${series.map(([key, colour], i) => value(key, colour, now[key], chart.unit, series.length > 1 || change(chart.series[i].values)))}</div>
        <time-chart role="img" aria-label=${t(`trend.${name}`)} .chart=${chart}></time-chart>
      </section>`;
    })}
  </div>`;
}

/** A step without a point is a gap. A young cluster gets a shorter axis. */
function everyStep({ period, stepSeconds, items }) {
  const byTime = new Map(items.map((point) => [Date.parse(point.at) / 1000, point]));
  const last = Math.max(Math.floor(Date.now() / 1000 / stepSeconds) * stepSeconds - stepSeconds, ...byTime.keys());
  const first = Math.min(last - PERIOD_SECONDS[period] / 12, ...byTime.keys());
  const times = [];
  for (let time = last; time >= first; time -= stepSeconds) times.unshift(time);
  return { times, points: times.map((time) => byTime.get(time)) };
}

/** @param {true | unknown} note True: names the series. */
function value(key, colour, present, unit, note) {
  const shown = key === 'connections' || key === 'backlog' ? number(present && Math.round(present)) : compact(present);
  return html`<p>
    <strong>${shown}</strong> <small>${unit}</small>
    ${note === true ? html`<span class="key ${colour}">${t(`series.${key}`)}</span>` : note}
  </p>`;
}

/** Compares the last points with the median of the period, which a short peak does not move. */
function change(values) {
  const known = values.filter((one) => one !== null);
  const median = (some) => some.toSorted((a, b) => a - b)[some.length >> 1];
  if (known.length < 12 || median(known) === 0) return nothing;
  const percent = Math.round((median(known.slice(-3)) / median(known) - 1) * 100);
  if (Math.abs(percent) < 5) return html`<span class="change">${t('trend.steady')}</span>`;
  return html`<span class="change">${t(percent > 0 ? 'trend.above' : 'trend.below', { n: Math.abs(percent) })}</span>`;
}

/** The marks of the charts in words: the latest ones, the latest drop and the largest. */
export function markList({ marks }) {
  const drops = marks.filter(({ kind }) => kind === 'drop');
  const largest = drops.toSorted((a, b) => b.from - b.to - (a.from - a.to))[0];
  const shown = marks.filter((mark, i) => mark === largest || mark === drops.at(-1) || i >= marks.length - SHOWN_MARKS).reverse();
  if (shown.length === 0) return nothing;
  return html`<section class="card">
    <h2>${t('marks')}</h2>
    <ul class="rows">
      ${shown.map(
        ({ at, kind, gateway = '', from, to }) =>
          html`<li><span class="badge ${kind === 'drop' ? 'error' : 'away'}">${moment(at)}</span>
            <p>${rich(`mark.${kind}`, { gateway: gatewayName(gateway), from, to })}</p></li>`,
      )}
    </ul>
  </section>`;
}
