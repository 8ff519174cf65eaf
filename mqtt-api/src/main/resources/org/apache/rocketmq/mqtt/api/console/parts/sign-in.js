// SPDX-License-Identifier: Apache-2.0
import { html, nothing, render } from '../lit/lit-html.js';
import { Problem, connect } from '../core/api.js';
import { t } from '../core/texts.js';
import { preferences } from './shell.js';
import { problemBox, problemText } from './verdict.js';

/** @param {(user: {name: string, role: string}) => Promise<void>} open */
export function signIn(open) {
  /** @param {Problem} [problem] */
  const draw = (problem) => {
    document.title = 'RocketMQ MQTT';
    const refusal = problem && new Error(problem.status === 401 ? t('signIn.refused') : problemText(problem));
    render(
      html`<main class="card sign-in">
          <h1>RocketMQ MQTT</h1>
          <form @submit=${submit}>
            <label>${t('signIn.token')} <input type="password" name="token" required autofocus autocomplete="current-password" /></label>
            <button class="primary">${t('signIn.submit')}</button>
          </form>
          ${refusal ? problemBox(refusal) : nothing}
          <p class="muted">${t('signIn.help')}</p>
        </main>
        <footer>${preferences(() => draw(problem))}</footer>`,
      document.body,
    );
  };
  const submit = async (event) => {
    event.preventDefault();
    try {
      const user = await connect(event.target.token.value.trim());
      render(nothing, document.body);
      await open(user);
    } catch (error) {
      if (!(error instanceof Problem)) throw error;
      draw(error);
    }
  };
  draw();
}
