// SPDX-License-Identifier: Apache-2.0
/** Edits the stored rules. Saving first shows their effect on the connected clients. */
import { html, nothing } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { scope } from '../core/contract.js';
import { visible } from '../core/format.js';
import { redraw } from '../core/page.js';
import { t } from '../core/texts.js';
import { confirm } from './confirm.js';
import { act } from './notice.js';
import { note, table } from './table.js';
import { problemBox, unreachedNote, verdict } from './verdict.js';

/** @type {Map<string, {text: string, revision: number, preview?: any}>} By tenant. A draft outlasts a look at another view. */
const drafts = new Map();

const EXAMPLES = {
  user: 'allow both topic=home/%u/#',
  publish: 'allow publish user=sensor-* topic=factory/%c/#',
  subscribe: 'allow subscribe user=office topic=factory/#',
  address: 'deny publish address=10.9.0.0/16',
};

export function ruleEditor() {
  const { tenant } = scope;
  const draft = drafts.get(tenant);
  if (!draft) {
    const open = () => act(() => call('storedRules'), ({ text, revision }) => void drafts.set(tenant, { text, revision }));
    return html`<p class="actions"><button @click=${open}>${t('rules.edit')}</button></p>`;
  }
  const edit = ({ target }) => {
    Object.assign(draft, { text: target.value, preview: undefined });
    redraw();
  };
  const discard = () => {
    drafts.delete(tenant);
    redraw();
  };
  const { preview } = draft;
  return html`<section class="card padded publish editor">
    <label>
      ${t('rules.text')}
      <textarea name="rules" rows="12" wrap="off" spellcheck="false" placeholder="allow both topic=home/%u/#" .value=${draft.text} @input=${edit}></textarea>
    </label>
    <p class="actions">
      <button class="primary" @click=${() => save(tenant, draft)}>${t('rules.save')}…</button>
      <button @click=${() => look(draft)}>${t('rules.preview')}</button>
      <button @click=${discard}>${t('rules.discard')}</button>
    </p>
    ${preview ? effect(preview) : nothing}
    <details open>
      <summary>${t('rules.examples')}</summary>
      <dl class="examples">${Object.entries(EXAMPLES).map(([name, rule]) => html`<dt><code>${rule}</code></dt><dd>${t(`rules.example.${name}`)}</dd>`)}</dl>
      ${note(t('rules.syntax'))}
    </details>
  </section>`;
}

function look(draft) {
  const { text } = draft;
  return act(
    () => settled(call('previewRules', {}, { body: { text } })),
    (preview) => {
      if (draft.text === text) draft.preview = preview;
    },
  );
}

function summary({ connected, unchecked, affected, unreached }) {
  const isComplete = unchecked === 0 && unreached.length === 0;
  const text = t('rules.affected', { affected, checked: connected - unchecked });
  return { severity: affected ? 'warning' : isComplete ? 'ok' : 'unknown', text: isComplete ? text : `${text} ${t('rules.unchecked')}` };
}

function effect(preview) {
  if (preview.problem) return problemBox(preview.problem);
  const columns = [
    { label: t('clientId'), cell: ({ client }) => visible(client) },
    { label: t('user'), cell: ({ user }) => visible(user) },
    { label: t('rules.lost'), cell: ({ action, topic }) => html`${t(`action.${action}`)} <code>${visible(topic)}</code>` },
    { label: t('rules.use'), cell: ({ isSubscribed }) => (isSubscribed ? html`<span class="state warning">${t('rules.subscribed')}</span>` : nothing) },
  ];
  return html`${verdict([summary(preview), ...preview.warnings.map((text) => ({ severity: 'warning', text: visible(text) }))])}
  ${unreachedNote(preview.unreached)} ${preview.affected ? table({ caption: t('rules.losses'), empty: '', items: preview.items, columns }) : nothing}`;
}

async function save(tenant, draft) {
  if (!draft.preview || draft.preview.problem) await look(draft);
  const { text, revision, preview } = draft;
  if (!preview || preview.problem) return;
  const answer = await confirm({ title: t('rules.save.title'), text: summary(preview).text, action: t('rules.save'), count: preview.affected });
  if (!answer) return;
  await act(
    () => call('putStoredRules', { reason: answer.reason }, { body: { text, revision } }),
    ({ unreached }) => {
      drafts.delete(tenant);
      return { text: [t('rules.saved'), ...unreached.map((one) => t('users.missed', one))].join(' '), isFailure: unreached.length > 0 };
    },
  );
}
