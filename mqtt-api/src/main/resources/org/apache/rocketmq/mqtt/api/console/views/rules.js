// SPDX-License-Identifier: Apache-2.0
/** The access rules, and what they decide about a request. */
import { html, nothing } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { offers } from '../core/contract.js';
import { visible } from '../core/format.js';
import { go, link } from '../core/route.js';
import { rich, t } from '../core/texts.js';
import { ruleEditor } from '../parts/rule-editor.js';
import { pager, table } from '../parts/table.js';
import { problemBox, unreachedNote, verdict } from '../parts/verdict.js';

/** @type {import('../core/page.js').View} */
export const rules = {
  title: () => t('nav.rules'),

  async load({ after, ...request }, signal) {
    const [list, decision] = await Promise.all([
      call('rules', { after, limit: 200 }, { signal }),
      request.client && request.topic ? settled(call('decision', { action: 'publish', ...request }, { signal })) : undefined,
    ]);
    return { list, decision };
  },

  render: ({ list, decision }, params) => html`
    <section class="card padded">
      <h2>${t('rules.question')}</h2>
      ${questionForm(params)} ${decision ? answer(decision) : nothing}
    </section>
    ${list.kind !== 'plugin' && offers('previewRules') ? ruleEditor() : nothing}
    ${list.warnings ? verdict([{ severity: 'warning', text: t('rules.warnings', { n: list.warnings }) }]) : nothing}
    ${table({
      caption: t('rules.caption'),
      empty: t(`rules.${list.kind}.none`, { name: list.name }),
      items: list.items,
      columns: [
        { label: t('kept.label'), cell: ({ isStored }) => (isStored ? t('kept.metadata') : visible(list.name)) },
        { label: t('rules.line'), kind: 'number', cell: ({ line }) => line },
        { label: t('denied.rule'), cell: (rule) => ruleText(rule, rule.line === decision?.rule?.line && rule.isStored === decision.rule.isStored) },
      ],
    })}
    ${pager('rules', params, list.next)}
    ${list.kind === 'file' ? html`<p class="muted">${t(list.allowsOtherwise ? 'rules.otherwise.allow' : 'rules.otherwise.deny')}</p>` : nothing}
  `,
};

function ruleText({ text, warning }, isDecisive) {
  const code = html`<code>${visible(text)}</code>`;
  return html`${isDecisive ? html`<mark>${code}</mark>` : code}
  ${warning ? html`<br /><small class="remark warning" lang="en">${visible(warning)}</small>` : nothing}`;
}

function questionForm(params) {
  const submit = (event) => {
    event.preventDefault();
    go(link('rules', Object.fromEntries(new FormData(event.target))));
  };
  const field = (name, label, isRequired = false) =>
    html`<label>${label} <input name=${name} ?required=${isRequired} .value=${params[name] ?? ''} autocomplete="off" /></label>`;
  const choice = (name, label, values, textOf) =>
    html`<label>${label} <select name=${name}>${values.map((one) => html`<option value=${one} .selected=${one === (params[name] ?? values[0])}>${textOf(one)}</option>`)}</select></label>`;
  return html`<form class="filters" @submit=${submit}>
    ${field('client', t('clientId'), true)} ${choice('action', t('denied.action'), ['publish', 'subscribe'], (one) => t(`action.${one}`))}
    ${field('topic', t('topics.field'), true)} ${field('user', t('user'))} ${field('address', t('clients.address'))}
    ${choice('qos', 'QoS', ['1', '0', '2'], (one) => one)}
    <label class="check"><input type="checkbox" name="retain" value="true" .checked=${params.retain === 'true'} /> ${t('message.retain')}</label>
    <button class="primary">${t('rules.check')}</button>
  </form>`;
}

function answer({ problem, request, isAllowed, by, text, rule, others, unreached }) {
  if (problem) return problemBox(problem);
  const cause = rule ? rich('decision.rule', { line: rule.line, rule: html`<code>${visible(rule.text)}</code>` }) : by === 'default' || by === 'open' ? t(`decision.${by}`) : text;
  const who = request.user ? rich('decision.user', { user: visible(request.user) }) : t('decision.noUser');
  return html`${verdict([
    { severity: isAllowed ? 'ok' : 'error', text: t(isAllowed ? 'decision.allowed' : 'decision.denied'), advice: [cause, html`<span class="detail">${who}</span>`] },
    ...others.map((other) => ({ severity: 'warning', text: t('decision.differs', { gateway: other.gateway }), advice: other.text })),
  ])}
  ${unreachedNote(unreached)}`;
}
