// SPDX-License-Identifier: Apache-2.0
/** The Markdown that the manual uses, as templates. No text becomes HTML. */
import { html } from '../lit/lit-html.js';

/** @typedef {{link: (target: string) => string | undefined, image: (target: string) => string}} Addresses */

const INLINE = /`([^`]+)`|(!?)\[((?:[^\]`]|`[^`]*`)*)\]\(([^)\s]+)\)|\*\*((?:[^`]|`[^`]*`)+?)\*\*|\*([^\s*`](?:[^*`]|`[^`]*`)*)\*|\\([^\w\s])/g;
const ITEM = /^(?:-|\d+\.) +/;
const HEADING = /^(#+) (.*)/;

/** The anchors of a page's headings, as GitHub names them. @param {string} text */
export function anchorsOf(text) {
  return blocksOf(text.split('\n'))
    .filter(({ kind }) => kind === 'heading')
    .map(({ lines }) => lines[0].match(HEADING)[2].toLowerCase().replace(/[^\p{L}\p{N}_ -]/gu, '').replaceAll(' ', '-'));
}

/** @param {string} text @param {Addresses} addresses */
export const markdown = (text, addresses) => blocksOf(text.split('\n')).map((block) => blockOf(block, addresses));

/** @param {string[]} lines */
function blocksOf(lines) {
  const blocks = [];
  for (let at = 0; at < lines.length; ) {
    const [kind, continues] = kindOf(lines[at]);
    let end = at + 1;
    while (end < lines.length && continues(lines[end], lines[end + 1] ?? '')) end++;
    if (kind) blocks.push({ kind, lines: lines.slice(at, end) });
    at = kind === 'fenced' ? end + 1 : end;
  }
  return blocks;
}

/** The kind of block that a line begins, and whether a later line belongs to that block. */
function kindOf(first) {
  if (!first.trim() || first.startsWith('<!--')) return [undefined, () => false];
  if (first.startsWith('```')) return ['fenced', (line) => !line.startsWith('```')];
  if (HEADING.test(first)) return ['heading', () => false];
  if (first.startsWith('|')) return ['table', (line) => line.startsWith('|')];
  if (first.startsWith('    ')) return ['indented', (line, next) => (line || next).startsWith('    ')];
  if (ITEM.test(first)) return ['list', (line, next) => line !== '' || next.startsWith(' ') || ITEM.test(next)];
  return ['paragraph', (line) => line !== '' && !/^(```|- |\||#+ )/.test(line)];
}

function blockOf({ kind, lines }, addresses) {
  switch (kind) {
    case 'fenced':
      return html`<pre tabindex="0">${lines.slice(1).join('\n')}</pre>`;
    case 'indented':
      return html`<pre tabindex="0">${lines.map((line) => line.slice(4)).join('\n')}</pre>`;
    case 'heading': {
      const [, level, title] = lines[0].match(HEADING);
      return level.length < 3 ? html`<h2 class="level-${level.length}">${inline(title, addresses)}</h2>` : html`<h3>${inline(title, addresses)}</h3>`;
    }
    case 'table':
      return tableOf(lines.map((line) => line.split(/(?<!\\)\|/).slice(1, -1).map((cell) => inline(cell.trim().replaceAll('\\|', '|'), addresses))));
    case 'list':
      return listOf(lines, addresses);
    default:
      return html`<p>${inline(lines.join('\n'), addresses)}</p>`;
  }
}

const tableOf = ([head, , ...rows]) =>
  html`<div class="scroll">
    <table>
      <thead><tr>${head.map((cell) => html`<th scope="col">${cell}</th>`)}</tr></thead>
      <tbody>${rows.map((row) => html`<tr>${row.map((cell) => html`<td>${cell}</td>`)}</tr>`)}</tbody>
    </table>
  </div>`;

function listOf(lines, addresses) {
  const items = lines.join('\n').split(/\n(?=(?:-|\d+\.) )/).map((item) => {
    const indent = new RegExp(`^ {1,${item.match(ITEM)[0].length}}`, 'gm');
    return html`<li>${markdown(item.replace(ITEM, '').replace(indent, ''), addresses)}</li>`;
  });
  return lines[0].startsWith('-') ? html`<ul>${items}</ul>` : html`<ol start=${parseInt(lines[0])}>${items}</ol>`;
}

/** @param {string} text @param {Addresses} addresses */
function inline(text, addresses) {
  const parts = [];
  let end = 0;
  for (const match of text.matchAll(INLINE)) {
    parts.push(text.slice(end, match.index), span(match, addresses));
    end = match.index + match[0].length;
  }
  return [...parts, text.slice(end)];
}

function span([, code, isImage, label, target, strong, emphasized, escaped], addresses) {
  if (code) return html`<code>${code}</code>`;
  if (strong) return html`<strong>${inline(strong, addresses)}</strong>`;
  if (emphasized) return html`<em>${inline(emphasized, addresses)}</em>`;
  if (escaped) return escaped;
  if (isImage) return html`<img src=${addresses.image(target)} alt=${label} />`;
  const href = addresses.link(target);
  return href ? html`<a href=${href}>${inline(label, addresses)}</a>` : inline(label, addresses);
}
