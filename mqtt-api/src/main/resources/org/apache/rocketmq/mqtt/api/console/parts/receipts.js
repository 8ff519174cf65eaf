// SPDX-License-Identifier: Apache-2.0
/** What became of a message whose sender asked for receipts. */
import { html, nothing } from '../lit/lit-html.js';
import { moment, visible } from '../core/format.js';
import { link } from '../core/route.js';
import { rich, t, word } from '../core/texts.js';
import { table } from './table.js';
import { problemBox, verdict } from './verdict.js';

/** @param {{result: string}} receipt */
export const severityOf = ({ result }) => (result === 'acknowledged' || result === 'sent' ? 'ok' : 'error');

/** @param {{result: string, reason?: string, reasonCode?: number}} receipt */
export function resultOf({ result, reason, reasonCode }) {
  const details = reason ? word('receiptReason', reason) : reasonCode && `0x${reasonCode.toString(16).toUpperCase()}`;
  return details ? t('events.details', { event: word('receiptResult', result), details }) : word('receiptResult', result);
}

/** @param {{client?: string}} item */
export const clientLink = ({ client }) => (client === undefined ? '–' : html`<a href=${link('client', { id: client })}>${visible(client)}</a>`);

/** Nothing for a message without receipts. @param {any} page */
export function receiptTable({ problem, items = [], awaited }) {
  if (problem) return problem.status === 400 ? nothing : problemBox(problem);
  return html`
    ${awaited ? verdict([{ severity: 'warning', text: rich('receipts.awaited', { time: moment(awaited.deadline) }) }]) : nothing}
    ${items.length === 0
      ? nothing
      : table({
          caption: t('receipts'),
          empty: '',
          items,
          columns: [
            { label: t('time'), cell: ({ time }) => moment(time) },
            { label: t('client'), cell: clientLink },
            { label: t('receipts.result'), cell: (one) => html`<span class="state ${severityOf(one)}">${resultOf(one)}</span>` },
            { label: t('receipts.reference'), kind: 'wide', cell: ({ reference }) => visible(reference) },
          ],
        })}
  `;
}
