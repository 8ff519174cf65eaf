// SPDX-License-Identifier: Apache-2.0
/** All AMQP queues. */
import { html } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { counted, number } from '../core/format.js';
import { t } from '../core/texts.js';
import { bindingList, queueLink, queueState } from '../parts/queues.js';
import { pager, table } from '../parts/table.js';
import { unreachedNote } from '../parts/verdict.js';

/** @type {import('../core/page.js').View} */
export const queues = {
  every: 5000,
  title: () => t('nav.queues'),
  load: ({ after }, signal) => call('listQueues', { after }, { signal }),

  render: ({ items, next, unreached }, params) => html`
    ${unreachedNote(unreached)}
    ${table({
      caption: t('queues.caption'),
      empty: t('queues.none'),
      items,
      columns: [
        { label: t('tokens.name'), cell: queueLink },
        { label: t('state'), cell: stateOf },
        { label: t('queue.bindings'), kind: 'wide', cell: bindingList },
        { label: t('queue.consumers'), kind: 'wide number', cell: ({ consumers }) => number(consumers) },
        { label: t('behind'), kind: 'number', cell: ({ waiting, waitingBound }) => counted(waiting, waitingBound) },
        { label: t('group.inflight'), kind: 'wide number', cell: ({ unacknowledged }) => number(unacknowledged) },
        { label: t('deadLetters'), kind: 'wide number', cell: ({ deadLetters }) => number(deadLetters) },
      ],
    })}
    ${pager('queues', params, next)}
  `,
};

function stateOf(queue) {
  const { severity, text } = queueState(queue);
  return html`<span class="state ${severity}">${text}</span>`;
}
