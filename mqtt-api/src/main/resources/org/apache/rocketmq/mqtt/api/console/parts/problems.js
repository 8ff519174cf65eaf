// SPDX-License-Identifier: Apache-2.0
/** The problems of the cluster, each once. */
import { html, nothing } from '../lit/lit-html.js';
import { shortName } from '../core/format.js';
import { manualLink, prose } from '../core/prose.js';
import { currentLanguage, hasText, t, word } from '../core/texts.js';

/**
 * @param {any[]} problems Of the overview.
 * @returns {import('./verdict.js').Finding[]}
 */
export function findingsOf(problems) {
  return [...Map.groupBy(problems, title)].map(([text, same]) => ({
    severity: same[0].severity,
    text,
    advice: [remedy(same[0]), ...[...Map.groupBy(same, (each) => each.text)].map(([said, reports]) => detail(said, reports)), pageOf(same[0])],
  }));
}

/** The page of the manual for each kind of problem. */
const PAGES = {
  backlog: 'docs/guides/backlogs.md#long-absences',
  broker: 'docs/operation/operation.md#problems-of-brokers',
  certificate: 'docs/guides/tls.md#replace-certificates',
  draining: 'docs/operation/operation.md#stop-and-drain',
  files: 'docs/guides/access-in-a-cluster.md',
  forward: 'docs/guides/forwarding.md#delivery',
  frontLost: 'docs/operation/front.md',
  frontOutdated: 'docs/operation/upgrade.md',
  members: 'docs/operation/recovery.md',
  metadata: 'docs/operation/recovery.md',
  noFront: 'docs/operation/front.md',
  rules: 'docs/guides/authorization.md#rules',
  topic: 'docs/guides/messages.md#topics-of-other-applications',
  webhook: 'docs/guides/events.md',
};

const pageOf = ({ kind }) => html`<a href=${manualLink(PAGES[kind] ?? 'docs/operation/troubleshooting.md')}>${t('manual.more')}</a>`;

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
  return html`<span class="detail">${prose(t(`remedy.${cause}`, { broker }))}</span>`;
}

/** All gateways report the same problem of a broker, so it is shown once. The text is that of their logs. */
function detail(text, reports) {
  const gateways = reports.map(({ gateway }) => gateway).filter(Boolean);
  const where = gateways.length > 1 ? t('overview.onSeveral', { n: gateways.length }) : gateways.map((gateway) => t('overview.on', { gateway: shortName(gateway) }));
  return html`<span class="detail">${where} <span lang="en">${prose(text)}</span></span>`;
}
