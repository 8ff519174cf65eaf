// SPDX-License-Identifier: Apache-2.0
/** The topics as a tree. Each open branch is one request. */
import { html, nothing } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { compact, number, size, visible } from '../core/format.js';
import { link } from '../core/route.js';
import { t } from '../core/texts.js';
import { payloadAs } from './payload.js';
import { problemBox, unreachedNote } from './verdict.js';

const SHOWN = 100;
const MOST_OPEN = 20;

/** @type {Set<string>} Prefixes; they stay open while the user looks at other views. */
const open = new Set();
let revealed = '';

/** @param {string} selected A topic, whose branch is opened. @param {AbortSignal} signal */
export async function loadTree(selected, signal) {
  if (selected !== revealed) {
    revealed = selected;
    selected.split('/').forEach((_, i, levels) => open.add(`${levels.slice(0, i + 1).join('/')}/`));
  }
  [...open].slice(0, -MOST_OPEN).forEach((prefix) => open.delete(prefix));
  const branches = await Promise.all(['', ...open].map(async (prefix) => [prefix, await loadBranch(prefix, selected, signal)]));
  return new Map(/** @type {[string, any][]} */ (branches));
}

/** A long branch also shows the way to the selected topic. @param {string} prefix @param {string} selected @param {AbortSignal} [signal] */
async function loadBranch(prefix, selected, signal) {
  const ask = (start) => settled(call('topics', { prefix: start, limit: SHOWN }, { signal }));
  const page = await ask(prefix);
  const level = selected.startsWith(prefix) ? prefix + selected.slice(prefix.length).split('/')[0] : prefix;
  if (page.isComplete !== false || level === prefix || page.items.some(({ topic }) => topic === level)) return page;
  return { ...page, items: [...((await ask(level)).items ?? []), ...page.items.filter(({ topic }) => !topic.startsWith(level))] };
}

/** @param {Map<string, any>} branches @param {string} selected @param {() => void} redraw */
export function topicTree(branches, selected, redraw) {
  const toggle = async (prefix) => {
    if (!open.delete(prefix)) {
      branches.set(prefix, await loadBranch(prefix, selected));
      open.add(prefix);
    }
    redraw();
  };
  const rows = (prefix) => {
    const { problem, items = [], isComplete = true } = branches.get(prefix) ?? {};
    if (problem) return problemBox(problem);
    return html`<ul>
      ${items.map((node) => {
        const isOpen = node.hasChildren && open.has(`${node.topic}/`);
        return html`<li>${row(node, prefix, isOpen, node.topic === selected, toggle)} ${isOpen ? rows(`${node.topic}/`) : nothing}</li>`;
      })}
      ${isComplete ? nothing : html`<li class="muted more">${t('tree.more')}</li>`}
    </ul>`;
  };
  const root = branches.get('');
  return html`<section class="card tree">
    <div class="node head"><h2>${t('tree')}</h2><span>${t('tree.rate')}</span><span>${t('tree.subscriptions')}</span></div>
    ${root.items?.length === 0 ? html`<p class="calm">${t('tree.none')}</p>` : rows('')} ${unreachedNote(root.unreached)}
  </section>`;
}

function row({ topic, hasChildren, messagesPerSecond, subscriptions, retained }, prefix, isOpen, isSelected, toggle) {
  const name = topic.slice(prefix.length);
  return html`<div class="node ${isSelected ? 'selected' : ''}">
    <span class="name">
      ${hasChildren
        ? html`<button class="twist" aria-expanded=${String(isOpen)} aria-label=${t('tree.open', { topic })} @click=${() => toggle(`${topic}/`)}></button>`
        : html`<span class="twist"></span>`}
      <a href=${link('topics', { topic: topic || '/' })}>${name ? visible(name) : t('tree.empty')}</a>
      ${retained ? html`<span class="tag" title=${t('retained')}>${retained.payload === undefined ? size(retained.payloadBytes) : payloadAs(retained, 'text')}</span>` : nothing}
    </span>
    <span>${messagesPerSecond ? compact(messagesPerSecond) : '–'}</span>
    <span>${subscriptions ? number(subscriptions) : '–'}</span>
  </div>`;
}
