// SPDX-License-Identifier: Apache-2.0
/** Sentences with keys and commands in code type, and with links to the pages of the manual that they name. */
import { html } from '../lit/lit-html.js';
import { link } from './route.js';
import { codeInTexts } from './texts.js';

const PAGE = /docs\/([a-z]+\/[a-z0-9-]+)\.md(?:#([\w-]+))?/;

/** @param {string} path Such as `docs/guides/tls.md#listeners`. */
export function manualLink(path) {
  const [, page, at] = path.match(PAGE);
  return link('manual', { page, at });
}

/**
 * Finds the code by its text, so that it also works for the advice that a gateway has written.
 *
 * @param {unknown} text What is no string stays as it is.
 */
export function prose(text) {
  if (Array.isArray(text)) return text.map(prose);
  if (typeof text !== 'string') return text;
  const marked = new RegExp(`${PAGE.source}|(?<!\\w)(?:${codeInTexts()})(?!\\w)`, 'g');
  const parts = [];
  let end = 0;
  for (const { 0: found, 1: page, index } of text.matchAll(marked)) {
    parts.push(text.slice(end, index), page ? html`<a href=${manualLink(found)}>docs/${page}.md</a>` : html`<code>${found}</code>`);
    end = index + found.length;
  }
  return [...parts, text.slice(end)];
}
