// SPDX-License-Identifier: Apache-2.0
/**
 * Which RocketMQ topic has the messages of an MQTT topic. It is usually the first level, but that topic may be missing or
 * closed. So the answer comes from a stored message.
 */
import { html, nothing } from '../lit/lit-html.js';
import { call, settled } from '../core/api.js';
import { redraw } from '../core/page.js';
import { t } from '../core/texts.js';

/** Each answer costs a search in the brokers. */
const MOST_LEVELS = 8;
const KEPT_MILLIS = 60000;

/** Brokers index a new message a little later. */
const RETRY_MILLIS = 10000;

/** @type {Map<string, {name?: string, until: number}>} By first level. */
const known = new Map();

/** With its leading slash, because such topics may be stored elsewhere. */
const levelOf = (topic) => topic.match(/^\/?[^/]*/)[0];

/** Draws the page again when an answer comes. @param {string[]} topics The most important first. */
export function findRocketMqTopics(topics) {
  for (const [level, [topic]] of [...Map.groupBy(topics, levelOf)].slice(0, MOST_LEVELS)) {
    const last = known.get(level);
    if (last?.until > Date.now()) continue;
    known.set(level, { ...last, until: Infinity });
    // Only an addition to the page, which shows the problems of its own requests.
    settled(call('messages', { topic, limit: 1 })).then(({ items = [] }) => {
      const name = items[0]?.rocketMqTopic ?? last?.name;
      known.set(level, { name, until: Date.now() + (name ? KEPT_MILLIS : RETRY_MILLIS) });
      redraw();
    });
  }
}

/** @param {string} topic */
export const rocketMqTopicOf = (topic) => known.get(levelOf(topic))?.name;

/** @param {(string | undefined)[]} names */
export function rocketMqTopicLine(names) {
  const all = [...new Set(names)].filter(Boolean);
  return all.length ? html`<p>${t('rocketMqTopic')} ${all.map((name) => html`<code class="tag strong">${name}</code> `)}</p>` : nothing;
}
