// SPDX-License-Identifier: Apache-2.0
/** The state of a forward, and the form that adds or changes one. */
import { html, nothing } from '../lit/lit-html.js';
import { call, Problem } from '../core/api.js';
import { attention } from '../core/contract.js';
import { counted, secondsSince, visible } from '../core/format.js';
import { link } from '../core/route.js';
import { t } from '../core/texts.js';
import { confirm } from './confirm.js';
import { act } from './notice.js';

/** The name of its view. The API has one list for both kinds. @param {any} forward */
export const kindOf = ({ bridge }) => (bridge ? 'bridge' : 'forward');

/** @param {{name: string}} forward */
export const forwardLink = (forward) => html`<a href=${link(kindOf(forward), { name: forward.name })}>${visible(forward.name)}</a>`;

/** @param {any} forward @returns {import('./verdict.js').Finding} */
export function forwardState({ gateway, problem, oldestAt, deadLetters, bridge }) {
  if (!gateway) return { severity: 'error', text: t('forwardState.stopped'), advice: t('forwardState.stopped.advice') };
  if (problem) return { severity: 'error', text: bridge ? t('bridge.failing') : t('forwardState.failing'), advice: visible(problem) };
  const isBehind = oldestAt && secondsSince(oldestAt) >= attention.slowSeconds;
  if (isBehind) return { severity: 'warning', text: t('groupState.behind') };
  return deadLetters > 0 ? { severity: 'warning', text: t('forwardState.refused', { n: deadLetters }) } : { severity: 'ok', text: t('groupState.ok') };
}

/** @param {any} [former] Without it, the form adds a forward. @param {string[]} [taken] Names that it must not replace. */
export function forwardForm(former, taken = []) {
  const checkName = ({ target }) => target.setCustomValidity(taken.includes(target.value) ? t('forward.taken') : '');
  const mode = former?.mode ?? 'binary';
  const modes = ['binary', 'structured', 'batched'];
  const secret = (name, isSet) => html`<div class="filters">
    <label>${t(`forward.${name}`)} <input name=${name} type="password" autocomplete="new-password" placeholder=${isSet ? t('forward.unchanged') : ''} /></label>
    ${isSet ? html`<label class="check"><input type="checkbox" name="no-${name}" /> ${t('forward.without')}</label>` : nothing}
  </div>`;
  return html`<details class="editor">
    <summary>${former ? t('forward.change') : t('forward.add')}</summary>
    <form class="publish" @submit=${(event) => save(event, former)}>
      ${former ? nothing : html`<label>${t('tokens.name')} <input name="name" required maxlength="64" autocomplete="off" @input=${checkName} /></label>`}
      <label>URL <input name="url" type="url" required .value=${former?.url ?? ''} placeholder="https://example.com/events" autocomplete="off" /></label>
      <label>${t('forward.filters.lines')} <textarea name="filters" rows="3" required spellcheck="false" .value=${former?.filters.join('\n') ?? ''}></textarea></label>
      <label>${t('forward.mode')}
        <select name="mode" @change=${useMode}>${modes.map((one) => html`<option value=${one} ?selected=${one === mode}>${t(`forward.mode.${one}`)}</option>`)}</select>
      </label>
      <label>${t('forward.batchSize')} <input name="batchSize" type="number" min="1" max="10000" required ?disabled=${!hasBatches(mode)} .value=${String(former?.batchSize ?? 1)} /></label>
      <label>${t('forward.maxRequests')} <input name="maxRequests" type="number" min="1" max="1000" required .value=${String(former?.maxRequests ?? 100)} /></label>
      ${secret('secret', former?.isSigned)} ${secret('token', former?.hasToken)}
      ${former?.isSigned || former?.hasToken ? html`<p class="muted">${t('forward.secrets.help')}</p>` : nothing}
      <p class="actions"><button class="primary">${t('forward.save')}</button></p>
    </form>
  </details>`;
}

const hasBatches = (mode) => mode === 'batched';

/** Fills in the defaults of a mode. */
function useMode({ target: { form, value } }) {
  const { batchSize, maxRequests } = form.elements;
  if (batchSize.disabled !== hasBatches(value)) return;
  batchSize.disabled = !hasBatches(value);
  batchSize.value = hasBatches(value) ? '500' : '1';
  maxRequests.value = hasBatches(value) ? '1' : '100';
}

/**
 * Saves a forward or a bridge. If that would drop waiting messages, it asks first.
 *
 * @param {string} name @param {unknown} body @param {() => {text: unknown}} describe
 */
export function saveForward(name, body, describe) {
  const request = () =>
    call('saveForward', { name }, { body }).catch(async (problem) => {
      if (!(problem instanceof Problem) || problem.code !== 'drops_messages') throw problem;
      const { dropped, droppedBound } = problem;
      const text = dropped > 0 ? t('forward.drop.text', { count: counted(dropped, droppedBound) }) : t('forward.drop.unknown');
      const answer = await confirm({ title: t('forward.drop.title', { name }), text, action: t('forward.drop.action') });
      return answer && call('saveForward', { name, dropWaiting: true, reason: answer.reason }, { body });
    });
  return act(request, (saved) => (saved ? describe() : undefined));
}

function save(event, former) {
  event.preventDefault();
  const form = event.target;
  const fields = /** @type {Record<string, string>} */ (Object.fromEntries(new FormData(form)));
  const name = former?.name ?? fields.name;
  const secret = (key) => (fields[`no-${key}`] ? '' : fields[key] || undefined);
  const format = { mode: fields.mode, batchSize: Number(fields.batchSize ?? 1), maxRequests: Number(fields.maxRequests) };
  const body = { url: fields.url, filters: fields.filters.split(/\r?\n/).filter(Boolean), ...format, secret: secret('secret'), token: secret('token') };
  return saveForward(
    name,
    body,
    () => {
      for (const key of former ? ['secret', 'token'] : ['name', 'url', 'filters', 'secret', 'token']) form.elements[key].value = '';
      form.closest('details').open = false;
      return { text: t('forward.saved', { name }) };
    },
  );
}
