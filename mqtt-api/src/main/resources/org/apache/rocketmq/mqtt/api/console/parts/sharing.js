// SPDX-License-Identifier: Apache-2.0
/** Tells that a login alone keeps no topic private. */
import { nothing } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { t } from '../core/texts.js';
import { verdict } from './verdict.js';

/** Whether neither rules nor a class decide about topics. */
export async function lacksRules(signal) {
  const { kind } = await settled(call('rules', { limit: 1 }, { signal }));
  return kind === 'none';
}

export const sharingNote = (isShared) => (isShared ? verdict([{ severity: 'warning', text: t('sharing.text'), advice: t('sharing.advice') }]) : nothing);
