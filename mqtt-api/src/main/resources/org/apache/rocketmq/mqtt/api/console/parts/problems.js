// SPDX-License-Identifier: Apache-2.0
/** The problems of the cluster, each once. */
import { html, nothing } from '../lit/lit-html.js';
import { currentLanguage, hasText, t, word } from '../core/texts.js';

/**
 * @param {any[]} problems Of the overview.
 * @returns {import('./verdict.js').Finding[]}
 */
export function findingsOf(problems) {
  return [...Map.groupBy(problems, title)].map(([text, same]) => ({
    severity: same[0].severity,
    text,
    advice: [remedy(same[0]), ...[...Map.groupBy(same, (each) => each.text)].map(([said, reports]) => detail(said, reports))],
  }));
}

/** The leader of the metadata hears from a member many times a second. */
export const isHeard = ({ silentMillis }) => silentMillis < 5000;

/** A role is followed by what is wrong with the member, as in "leader, disk hangs". */
export const symptomsOf = ({ role }) => role.split(', ').slice(1);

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
