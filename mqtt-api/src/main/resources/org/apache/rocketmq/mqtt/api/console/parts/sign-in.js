// SPDX-License-Identifier: Apache-2.0
import { html, nothing, render } from '../lit/lit-html.js';
import { Problem, connect, waysToSignIn } from '../core/api.js';
import { askAgain, goToProvider } from '../core/provider.js';
import { t } from '../core/texts.js';
import { preferences } from './shell.js';
import { note } from './table.js';
import { problemBox, problemText } from './verdict.js';

/**
 * Shows the ways to sign in that the gateway offers. A token is always one of them.
 *
 * @param {(user: {name: string, role: string, via?: string}) => Promise<void>} open
 * @param {{begins?: boolean, proof?: Record<string, string>, problem?: Problem}} [start] A step of a sign-in through the
 *   provider, or why the former sign-in cannot be used.
 */
export async function signIn(open, start = {}) {
  let ways = {};
  /** @param {Problem} [problem] @param {Record<string, string>} [proof] */
  const draw = (problem, proof = {}) => {
    document.title = 'RocketMQ MQTT';
    const { hasPasswords, consoleUrl } = ways;
    render(
      html`<main class="card sign-in">
          <h1>RocketMQ MQTT</h1>
          ${problem ? problemBox(new Error(refusal(problem, proof))) : nothing}
          ${consoleUrl ? html`<button class="primary" @click=${toProvider}>${t('signIn.provider')}</button>` : nothing}
          ${hasPasswords ? passwordForm(submit, !consoleUrl) : nothing}
          ${hasPasswords || consoleUrl ? html`<details><summary>${t('signIn.withToken')}</summary>${tokenForm(submit, false)}</details>` : tokenForm(submit, true)}
        </main>
        <footer>${preferences(() => draw(problem, proof))}</footer>`,
      document.body,
    );
  };
  const failed = (error, proof) => {
    if (!(error instanceof Problem)) throw error;
    draw(error, proof);
  };
  const toProvider = () => goToProvider(ways.consoleUrl).catch(failed);
  const enter = async (proof) => {
    try {
      if (proof.attempt) askAgain(true);
      const user = await connect(proof);
      if (proof.attempt) askAgain(false);
      render(nothing, document.body);
      await open(user);
    } catch (error) {
      failed(error, proof);
    }
  };
  const submit = (event) => {
    event.preventDefault();
    return enter(Object.fromEntries(new FormData(event.target)));
  };
  try {
    ways = await waysToSignIn();
  } catch (error) {
    return failed(error);
  }
  if (start.proof) return enter(start.proof);
  return start.begins && ways.consoleUrl ? toProvider() : draw(start.problem);
}

/** @param {Problem} problem @param {Record<string, string>} proof */
function refusal(problem, proof) {
  if (problem.status === 429) return t('signIn.tooMany');
  if (problem.status !== 401 || proof.attempt) return problemText(problem);
  if (proof.token) return t('signIn.refused');
  return proof.password ? t('signIn.wrong') : t('signIn.ended');
}

const passwordForm = (submit, isFirst) =>
  html`<form class="credentials" @submit=${submit}>
    <label>${t('tokens.name')} <input name="name" required ?autofocus=${isFirst} autocomplete="username" autocapitalize="none" spellcheck="false" /></label>
    <label>${t('operators.password')} <input type="password" name="password" required autocomplete="current-password" /></label>
    <label>${t('signIn.tenant')} <input name="tenant" autocomplete="organization" autocapitalize="none" spellcheck="false" /></label>
    <button class=${isFirst ? 'primary' : ''}>${t('signIn.submit')}</button>
  </form>`;

const tokenForm = (submit, isFirst) =>
  html`<form class="credentials" @submit=${submit}>
      <label>${t('signIn.token')} <input type="password" name="token" required ?autofocus=${isFirst} autocomplete="current-password" /></label>
      <button class=${isFirst ? 'primary' : ''}>${t('signIn.submit')}</button>
    </form>
    ${note(t('signIn.help'))}`;
