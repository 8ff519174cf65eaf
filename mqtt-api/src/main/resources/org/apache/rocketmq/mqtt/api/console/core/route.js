// SPDX-License-Identifier: Apache-2.0
/** The address of a view is `#/name?key=value`, so it works below every path of a proxy. */
import { scope } from './contract.js';

/** @typedef {{name: string, params: Record<string, string>}} Route */

/** @returns {Route} */
export function currentRoute() {
  const [name, query = ''] = location.hash.replace(/^#\/?/, '').split(/\?(.*)/s);
  const isHome = !name || name === 'overview';
  return { name: isHome ? (scope.tenant ? 'tenant' : 'overview') : name, params: Object.fromEntries(new URLSearchParams(query)) };
}

/**
 * @param {string} name
 * @param {Record<string, unknown>} [params] Empty ones are left out.
 */
export function link(name, params = {}) {
  const given = Object.entries(params).filter(([, value]) => value !== undefined && value !== '' && value !== false);
  const query = new URLSearchParams(given.map(([key, value]) => [key, String(value)]));
  return `#/${name}${query.size ? `?${query}` : ''}`;
}

/** Whether a parameter has a wildcard. @param {string} topic */
export const isFilter = (topic) => /(^|\/)(\+|#)(\/|$)/.test(topic);

/** @param {string} hash Made by `link`. */
export function go(hash) {
  location.hash = hash;
}

/**
 * Like `go`, but "back" skips the present view.
 *
 * @param {string} hash
 */
export function replace(hash) {
  location.replace(hash);
}
