// SPDX-License-Identifier: Apache-2.0
/** All shared groups. */
import { html } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { ago, compact, counted, number, visible } from '../core/format.js';
import { link } from '../core/route.js';
import { t } from '../core/texts.js';
import { pager, table } from '../parts/table.js';
import { isBehind } from '../parts/top-lists.js';

/** @type {import('../core/page.js').View} */
export const groups = {
  every: 5000,
  title: () => t('nav.groups'),
  load: ({ after }, signal) => call('groups', { after }, { signal }),

  render: ({ items, next }, params) => html`
    ${table({
      caption: t('groups.caption'),
      empty: t('groups.none'),
      items,
      columns: [
        { label: t('group'), cell: ({ id }) => html`<a href=${link('group', { id })}>${visible(id)}</a>` },
        { label: t('state'), cell: stateOf },
        { label: t('group.members'), kind: 'wide number', cell: ({ members }) => number(members) },
        { label: t('behind'), kind: 'number', cell: ({ behind, behindBound }) => counted(behind, behindBound) },
        { label: t('oldest'), kind: 'wide', cell: ({ oldestAt }) => ago(oldestAt) },
        { label: t('group.arriving'), kind: 'wide number', cell: ({ arrivingPerSecond }) => compact(arrivingPerSecond) },
        { label: t('group.finished'), kind: 'wide number', cell: ({ finishedPerSecond }) => compact(finishedPerSecond) },
      ],
    })}
    ${pager('groups', params, next)}
  `,
};

function stateOf(group) {
  const [severity, name] = group.members === 0 ? ['away', group.gateway ? 'unreached' : 'empty'] : isBehind(group) ? ['warning', 'behind'] : ['ok', 'ok'];
  return html`<span class="state ${severity}">${t(`groupState.${name}`)}</span>`;
}
