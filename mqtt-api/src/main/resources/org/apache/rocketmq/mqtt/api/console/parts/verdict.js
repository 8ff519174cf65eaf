// SPDX-License-Identifier: Apache-2.0
/** Judgements in words. Sign and word say the same as the colour. */
import { html, nothing } from '../lit/lit-html.js';
import { gatewayName } from '../core/format.js';
import { prose } from '../core/prose.js';
import { rich, t } from '../core/texts.js';

/** @typedef {'ok' | 'warning' | 'error' | 'unknown'} Severity */
/** @typedef {{severity: Severity, text: unknown, advice?: unknown}} Finding */

const SIGNS = { ok: '✓', warning: '!', error: '✕', unknown: '?' };

/**
 * The most important finding comes first. Screen readers tell changes.
 *
 * @param {Finding[]} findings
 */
export function verdict(findings) {
  return html`<div class="verdict" role="status">
    ${findings.map(
      ({ severity, text, advice }) => html`<div class=${severity}>
        <span class="sign" role="img" aria-label=${t(`severity.${severity}`)}>${SIGNS[severity]}</span>
        <div><strong>${text}</strong>${advice ? html`<p>${prose(advice)}</p>` : nothing}</div>
      </div>`,
    )}
  </div>`;
}

/** @param {Error} problem */
export function problemText(problem) {
  const code = 'code' in problem ? String(problem.code) : '';
  return code === 'unreachable' ? t('problem.unreachable') : problem.message;
}

/** @param {Error} problem */
export function problemBox(problem) {
  return verdict([{ severity: 'error', text: problemText(problem) }]);
}

/**
 * Names gateways whose part is missing.
 *
 * @param {{gateway: string, reason: string}[] | undefined} unreached
 */
export function unreachedNote(unreached) {
  return unreached?.length
    ? verdict(
        unreached.map(({ gateway, reason }) => ({
          severity: 'unknown',
          text: rich('unreached', { gateway: gatewayName(gateway) }),
          advice: reason,
        })),
      )
    : nothing;
}
