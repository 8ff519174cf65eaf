// SPDX-License-Identifier: Apache-2.0
/** Says in words what is wrong with a client, from the data of the API. */
import { attention } from './contract.js';
import { duration, secondsSince, visible } from './format.js';
import { rich, t, word } from './texts.js';

/** @typedef {import('../parts/verdict.js').Finding} Finding */

/**
 * @param {{details: any, events: any, inflight: any}} data Parts that the gateway did not answer have no items.
 * @returns {Finding[]} The most important first, never empty.
 */
export function diagnose({ details, events, inflight }) {
  const recent = (events.items ?? []).filter(({ at }) => secondsSince(at) < attention.recentSeconds);
  const found = [
    sharedId(recent) ?? reconnects(recent),
    denied(events.denials),
    waiting(details, inflight.items),
    notSubscribed(recent, details.subscriptions),
    expired(events.items),
    details.deadLetters ? { severity: 'warning', text: t('diagnosis.deadLetters', { n: details.deadLetters }) } : undefined,
    details.isComplete ? undefined : { severity: 'unknown', text: t('diagnosis.incomplete') },
  ].filter((one) => one !== undefined);
  const isWrong = found.length > 0 && details.client.state === 'connected';
  return /** @type {Finding[]} */ (isWrong ? found : [state(details), ...found]);
}

function state({ client, behind }) {
  if (client.state === 'connected') {
    return { severity: 'ok', text: t('diagnosis.connected', { time: duration(secondsSince(client.connection?.connectedAt)) }) };
  }
  const text = client.disconnectedAt ? t('diagnosis.away', { time: duration(secondsSince(client.disconnectedAt)) }) : t('diagnosis.awayUnknown');
  return { severity: 'warning', text, advice: behind ? t('diagnosis.away.waiting', { n: behind }) : t('diagnosis.away.nothing') };
}

/** Two devices with one client id take the connection from each other. */
function sharedId(events) {
  const takeovers = events.filter(({ kind, otherAddress }) => kind === 'disconnected' && otherAddress);
  const addresses = new Set(takeovers.flatMap(({ address, otherAddress }) => [address, otherAddress]));
  if (takeovers.length < attention.takeovers) return undefined;
  const isOneAddress = addresses.size < 2;
  return {
    severity: 'error',
    text: t(isOneAddress ? 'diagnosis.takeovers' : 'diagnosis.sharedId', { n: takeovers.length, addresses: [...addresses].join(', ') }),
    advice: t(isOneAddress ? 'diagnosis.takeovers.advice' : 'diagnosis.sharedId.advice'),
  };
}

/** A device that wakes for each message closes its connections with a normal DISCONNECT. */
function reconnects(events) {
  const connects = events.filter(({ kind }) => kind === 'connected').length;
  const ends = events.filter(({ kind }) => kind === 'disconnected').map((event) => event.reason);
  const others = ends.filter((reason) => reason !== 'disconnect');
  if (connects - (ends.length - others.length) < attention.reconnects) return undefined;
  const reason = mostFrequent(others);
  return {
    severity: 'error',
    text: t('diagnosis.reconnects', { n: connects, reason: word('reason', reason) }),
    advice: word('advice', reason) === reason ? undefined : word('advice', reason),
  };
}

/** Counts the filters that are still missing, from the last connection on: devices subscribe when they connect. */
function notSubscribed(events, subscriptions) {
  const connected = events.findIndex(({ kind }) => kind === 'connected');
  const since = connected < 0 ? events : events.slice(0, connected);
  const present = new Set(subscriptions.map(({ filter }) => filter));
  const missing = since.filter(({ kind, detail }) => kind === 'notSubscribed' && !present.has(detail)).map(({ detail }) => detail);
  const n = new Set(missing).size;
  return n === 0 ? undefined : { severity: 'error', text: t('diagnosis.notSubscribed', { n }), advice: t('diagnosis.notSubscribed.advice') };
}

/** Counts for the last connection only, however long it lasts. */
function expired(events = []) {
  const last = events.find(({ kind }) => kind === 'connected');
  const n = events.filter(({ kind, epoch }) => kind === 'messagesExpired' && epoch >= (last?.epoch ?? 0)).reduce((sum, { count }) => sum + count, 0);
  return n === 0 ? undefined : { severity: 'warning', text: t('diagnosis.expired', { n }), advice: t('diagnosis.expired.advice') };
}

function denied([last] = []) {
  if (!last) return undefined;
  return {
    severity: 'error',
    text: rich('diagnosis.denied', { action: word('action', last.action), topic: visible(last.topic) }),
    advice: last.rule && rich('diagnosis.rule', { rule: visible(last.rule) }),
  };
}

/** A client that acknowledges in time has only young messages in flight. */
function waiting({ client, behind }, [oldest] = []) {
  if (client.state !== 'connected' || behind === 0) return undefined;
  const seconds = oldest?.storedAt ? secondsSince(oldest.storedAt) : 0;
  if (seconds < attention.slowSeconds && behind < attention.behind) return undefined;
  return {
    severity: 'warning',
    text: t('diagnosis.slow', { n: behind }),
    advice: [
      oldest && t('diagnosis.slow.advice', { n: client.connection?.inflight ?? 0, time: duration(seconds) }),
      t('diagnosis.slow.remedy'),
    ].filter(Boolean).join(' '),
  };
}

/** @param {string[]} values */
function mostFrequent(values) {
  const counts = new Map();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  return [...counts].sort((a, b) => b[1] - a[1])[0]?.[0] ?? '';
}
