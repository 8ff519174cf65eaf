// SPDX-License-Identifier: Apache-2.0
/** A chart over time, drawn by uPlot: `<time-chart .chart=${...}>`. All charts of a page share their cursor. */
import { compact, clock } from '../core/format.js';

/**
 * @typedef {object} Chart
 * @property {number[]} times Seconds since 1970.
 * @property {{label: string, colour: string, hasGaps?: boolean, values: (number | null)[]}[]} series `colour` names a variable
 *   of the theme. A series with gaps has no value while nothing happens; its line connects the others.
 * @property {{at: string, kind: string}[]} marks
 * @property {string} unit
 */


const DAY_SECONDS = 86400;
const TICK_SECONDS = [60, 120, 300, 600, 900, 1800, 3600, 7200, 10800, 21600, 43200, DAY_SECONDS, 2 * DAY_SECONDS, 4 * DAY_SECONDS];

class TimeChart extends HTMLElement {
  /** @type {Chart | undefined} */
  #chart;
  /** @type {any} */
  #plot;
  #look = '';
  #tip = Object.assign(document.createElement('output'), { hidden: true });
  #resizes = new ResizeObserver(() => this.#draw());

  /** @param {Chart} chart */
  set chart(chart) {
    this.#chart = chart;
    this.#draw();
  }

  connectedCallback() {
    this.append(this.#tip);
    this.#resizes.observe(this);
  }

  disconnectedCallback() {
    this.#resizes.disconnect();
    this.#plot?.destroy();
    this.#plot = undefined;
  }

  /** A canvas knows no variables of CSS. */
  #colour(name, opacity = 1) {
    this.style.color = `var(--${name})`;
    return getComputedStyle(this).color.replace('rgb(', 'rgba(').replace(')', `, ${opacity})`);
  }

  #draw() {
    if (!this.#chart || !this.isConnected || this.clientWidth === 0) return;
    const data = [this.#chart.times, ...this.#chart.series.map(({ values }) => values)];
    const look = [this.clientWidth, this.clientHeight, this.#colour('text'), document.documentElement.lang].join();
    if (this.#plot && look === this.#look) return this.#plot.setData(data);
    this.#look = look;
    this.#plot?.destroy();
    this.#plot = new window.uPlot(this.#options(), data, this);
  }

  #options() {
    const rem = parseFloat(getComputedStyle(document.documentElement).fontSize);
    const axis = { stroke: this.#colour('muted'), font: `${Math.round(0.72 * rem)}px ${getComputedStyle(this).fontFamily}`, ticks: { show: false }, gap: 4 };
    const label = (seconds, step) => clock(seconds * 1000, step >= DAY_SECONDS ? 'day' : 'minute');
    return {
      width: this.clientWidth,
      height: this.clientHeight,
      padding: [8, 14, 0, 0],
      legend: { show: false },
      cursor: { y: false, drag: { x: false }, sync: { key: 'page' } },
      scales: { y: { range: (_, least, most) => [0, Math.max(1, most * 1.15)] } },
      axes: [
        { ...axis, size: 1.4 * rem, space: 4 * rem, incrs: TICK_SECONDS, grid: { show: false }, values: (_, all, index, space, step) => all.map((one) => label(one, step)) },
        { ...axis, size: 2.7 * rem, space: 1.9 * rem, grid: { stroke: this.#colour('line'), width: 1 }, values: (_, all) => all.map(compact) },
      ],
      series: [
        {},
        ...this.#chart.series.map(({ colour, hasGaps }) => ({ spanGaps: hasGaps, stroke: this.#colour(colour), fill: this.#colour(colour, 0.12), width: 2, points: { show: false } })),
      ],
      hooks: { draw: [(plot) => this.#drawMarks(plot)], setCursor: [(plot) => this.#showValues(plot)] },
    };
  }

  #drawMarks(plot) {
    const { ctx, bbox } = plot;
    ctx.save();
    ctx.lineWidth = devicePixelRatio;
    ctx.setLineDash([4 * devicePixelRatio, 3 * devicePixelRatio]);
    for (const { at, kind } of this.#chart.marks) {
      const x = plot.valToPos(Date.parse(at) / 1000, 'x', true);
      if (x < bbox.left || x > bbox.left + bbox.width) continue;
      ctx.strokeStyle = this.#colour(kind === 'drop' ? 'error' : 'control');
      ctx.beginPath();
      ctx.moveTo(x, bbox.top);
      ctx.lineTo(x, bbox.top + bbox.height);
      ctx.stroke();
    }
    ctx.restore();
  }

  #showValues({ cursor: { idx, left }, bbox }) {
    const { times, series, unit } = this.#chart;
    const known = series.filter(({ values }) => idx !== null && values[idx] !== null && values[idx] !== undefined);
    this.#tip.hidden = known.length === 0;
    if (this.#tip.hidden) return;
    const values = known.map(({ label, values: all }) => `${label}: ${compact(all[idx])} ${unit}`);
    this.#tip.textContent = [clock(times[idx] * 1000, 'full'), ...values].join('\n');
    this.#tip.className = left > bbox.width / devicePixelRatio / 2 ? 'start' : 'end';
  }
}

customElements.define('time-chart', TimeChart);
