// SPDX-License-Identifier: Apache-2.0
/** Numbers that are read at a glance. */
import { html } from '../lit/lit-html.js';

/** @param {{label: string, value: unknown, href?: string, severity?: string}[]} items */
export function figures(items) {
  return html`<dl class="figures">
    ${items.map(
      ({ label, value, href, severity = '' }) =>
        html`<div class=${severity}><dt>${href ? html`<a href=${href}>${label}</a>` : label}</dt><dd>${value}</dd></div>`,
    )}
  </dl>`;
}

/** @param {number} value @param {number} most @param {string} text */
export function meter(value, most, text) {
  return html`<span class="meter"><meter min="0" max=${most} low=${most * 0.7} high=${most * 0.9} optimum="0" value=${value} aria-label=${text}></meter> ${text}</span>`;
}
