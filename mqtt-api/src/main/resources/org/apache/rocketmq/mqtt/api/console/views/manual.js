// SPDX-License-Identifier: Apache-2.0
/** The manual of the gateway's own release. It needs no network beyond the gateway. */
import { html } from '../lit/lit-html.js';
import { Problem } from '../core/api.js';
import { anchorsOf, markdown } from '../core/markdown.js';
import { link } from '../core/route.js';
import { currentLanguage, t } from '../core/texts.js';

const INDEX = 'README';
const FOLDER = new URL('manual/', document.baseURI).href;

/** The console has its own choice of the language. */
const LANGUAGE_LINE = /^\[?English.* \| .*简体中文.*$/m;

/** @type {import('../core/page.js').View} */
export const manual = {
  title: () => t('manual'),
  tools: () => html`<a href=${link('manual')}>${t('manual.contents')}</a>`,

  async load({ page = INDEX, at }, signal) {
    const language = currentLanguage();
    const [english, translated] = await Promise.all([read(page, signal), language === 'en' ? undefined : read(`${page}.${language}`, signal)]);
    if (english === undefined) throw new Problem({ status: 404, code: 'not_found', detail: t('manual.unknown') });
    // A translation has the same headings, so an anchor of either language finds its place.
    const heading = Math.max(...[english, translated ?? ''].map((text) => anchorsOf(text).indexOf(at)));
    if (heading >= 0) setTimeout(() => document.querySelectorAll('.manual :is(h2, h3)')[heading]?.scrollIntoView());
    return { text: (translated ?? english).replace(LANGUAGE_LINE, ''), language: translated ? language : 'en' };
  },

  render: ({ text, language }, { page = INDEX }) => html`<article class="card manual" lang=${language}>${markdown(text, addressesIn(page))}</article>`,
};

/** Undefined if there is no such page. */
async function read(page, signal) {
  if (!/^([a-z]+\/)?\w[\w.-]*$/.test(page)) return undefined;
  const response = await fetch(`${FOLDER}${page}.md`, { signal });
  if (response.status === 404) return undefined;
  if (!response.ok) throw new Problem({ status: response.status, code: 'unknown', detail: response.statusText });
  return response.text();
}

/** Files of the source tree are not served, so their links stay text. */
function addressesIn(page) {
  const resolve = (target) => new URL(target, `${FOLDER}${page}.md`);
  return {
    image: (target) => resolve(target).href,
    link(target) {
      if (/^https?:/.test(target)) return target;
      const { href, hash } = resolve(target);
      const found = href.startsWith(FOLDER) && href.slice(FOLDER.length).match(/^(.*?)(\.zh-CN)?\.md(#|$)/);
      return found ? link('manual', { page: found[1], at: decodeURIComponent(hash.slice(1)) }) : undefined;
    },
  };
}
