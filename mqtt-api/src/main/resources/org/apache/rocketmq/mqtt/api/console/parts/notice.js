// SPDX-License-Identifier: Apache-2.0
/** The result of the last action, with a way back where there is one. */
import { html, nothing } from '../lit/lit-html.js';
import { Problem } from '../core/api.js';
import { redraw, reload } from '../core/page.js';
import { t } from '../core/texts.js';
import { problemText } from './verdict.js';

/** @type {{text: unknown, isFailure?: boolean, undo?: () => Promise<unknown>} | undefined} */
let last;
/** The address of the view that the notice is about. */
let address = '';

/**
 * Runs an action, tells its result and loads the view again.
 *
 * @param {() => Promise<any>} action
 * @param {(result: any) => {text: unknown, undo?: () => Promise<unknown>} | undefined} describe
 */
export async function act(action, describe) {
  try {
    last = describe(await action());
  } catch (error) {
    if (!(error instanceof Problem)) throw error;
    last = { text: problemText(error), isFailure: true };
  }
  address = location.hash;
  redraw();
  await reload();
}

/** For what has changed nothing in the gateway. @param {string} text */
export function tell(text) {
  last = { text };
  address = location.hash;
  redraw();
}

export function notice() {
  // Elsewhere, only a way back is of use.
  if (address !== location.hash && !last?.undo) last = undefined;
  const close = () => {
    last = undefined;
    redraw();
  };
  const undo = last?.undo;
  return html`<div class="notice ${last?.isFailure ? 'error' : ''}" role="status" ?hidden=${!last}>
    <span>${last?.text}</span>
    ${undo ? html`<button @click=${() => act(undo, () => ({ text: t('notice.undone') }))}>${t('notice.undo')}</button>` : nothing}
    <button class="quiet" @click=${close}>${t('notice.close')}</button>
  </div>`;
}
