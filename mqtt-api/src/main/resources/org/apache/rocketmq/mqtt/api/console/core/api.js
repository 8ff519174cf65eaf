// SPDX-License-Identifier: Apache-2.0
/** Requests to the REST API of the gateway that serves this page. */
import { operationOf, readContract, scope } from './contract.js';

const BASE = new URL('../api/v1', document.baseURI).href;
const OF_USER = ['self', 'signOut', 'changePassword'];

/** An answer of the gateway that is not a success (RFC 9457), or no answer: then `status` is 0. */
export class Problem extends Error {
  /** @param {{status: number, code: string, detail: string, dropped?: number, droppedBound?: string}} problem */
  constructor({ status, code, detail, dropped, droppedBound }) {
    super(detail);
    this.status = status;
    this.code = code;
    this.dropped = dropped;
    this.droppedBound = droppedBound;
  }
}

/** @type {Map<string, string>} The last address for each question; pages of one list are one question. */
const read = new Map();

/** Addresses that the present view has read. */
export const requests = () => [...read.values()];

export const forgetRequests = () => read.clear();

/**
 * Finds out who the user is and what the gateway offers.
 *
 * @param {Record<string, string>} [proof] A token, a name and a password, or the answer of the provider. It is exchanged
 *   for a cookie, which scripts cannot read. Without it, there is one already.
 * @returns {Promise<{name: string, role: string, via?: string}>}
 */
export async function connect(proof) {
  const user = await (proof ? exchange(proof) : request('GET', `${BASE}/self`));
  readContract(await request('GET', `${BASE}/openapi.json`));
  return user;
}

/** Whether the browser may send the cookie only with HTTPS. */
export const secure = location.protocol === 'https:';

/** @param {Record<string, string>} proof */
function exchange({ tenant, ...proof }) {
  const within = tenant ? `&tenant=${encodeURIComponent(tenant.trim())}` : '';
  return proof.token === undefined
    ? request('POST', `${BASE}/sign-in?secure=${secure}${within}`, { body: proof })
    : request('PUT', `${BASE}/session?secure=${secure}`, { headers: { Authorization: `Bearer ${proof.token.trim()}` } });
}

/** @returns {Promise<{hasPasswords?: boolean, consoleUrl?: string}>} */
export const waysToSignIn = () => request('GET', `${BASE}/sign-in`);

/** @param {boolean} again */
export const beginAtProvider = (again) => request('GET', `${BASE}/sign-in/provider?again=${again}`);

/**
 * @param {string} operationId
 * @param {Record<string, unknown>} [parameters] For the path and the query; empty ones are left out.
 * @param {{body?: unknown, signal?: AbortSignal, headers?: Record<string, string>}} [options]
 */
export function call(operationId, parameters = {}, options = {}) {
  const { method } = operationOf(operationId);
  const url = urlOf(operationId, parameters);
  if (method === 'GET') read.set(url.replace(/([?&])after=[^&]*/, '$1'), url);
  return request(method, url, options);
}

/**
 * For parts of a page that the page can do without: the result, or the problem instead of it.
 *
 * @param {Promise<any>} answer
 */
export function settled(answer) {
  return answer.catch((problem) => {
    if (!(problem instanceof Problem) || problem.status === 401) throw problem;
    return { problem };
  });
}

/**
 * @param {string} operationId
 * @param {Record<string, unknown>} parameters
 */
export function urlOf(operationId, parameters) {
  const operation = operationOf(operationId);
  const query = new URLSearchParams();
  const path = operation.path.replace(/\{(\w+)\}/g, (_, name) => {
    const value = String(parameters[name]);
    // Some proxies change encoded slashes, and browsers resolve dots.
    if (/^[\w.~-]+$/.test(value) && !/^(-|\.{1,2}|disconnect)$/.test(value)) return value;
    query.append(name, value);
    return '-';
  });
  for (const name of operation.query) {
    const value = parameters[name];
    if (value === undefined || value === null || value === '') continue;
    for (const one of Array.isArray(value) ? value : [value]) query.append(name, String(one));
  }
  // The user's own sign-in does not concern a chosen tenant.
  if (scope.tenant && !scope.isOwn && operation.isInTenants && !OF_USER.includes(operationId)) query.set('tenant', scope.tenant);
  return `${BASE}${path}${query.size ? `?${query}` : ''}`;
}

/**
 * @param {string} method
 * @param {string} url
 * @param {{body?: unknown, signal?: AbortSignal, headers?: Record<string, string>}} [options]
 */
async function request(method, url, { body, signal, headers = {} } = {}) {
  // The cookie is valid only with this header, which other sites cannot send.
  const all = { 'X-Console': '1', ...headers };
  if (body !== undefined) all['Content-Type'] = 'application/json';
  let response;
  try {
    response = await fetch(url, { method, signal, headers: all, body: body === undefined ? undefined : JSON.stringify(body) });
  } catch (error) {
    if (signal?.aborted) throw error;
    throw new Problem({ status: 0, code: 'unreachable', detail: String(error) });
  }
  const text = await response.text();
  if (response.ok) return text ? JSON.parse(text) : undefined;
  throw new Problem({ status: response.status, code: 'unknown', detail: response.statusText, ...problemIn(text) });
}

/** A proxy in between may answer with HTML. */
function problemIn(text) {
  try {
    return JSON.parse(text);
  } catch {
    return { detail: text.slice(0, 300) };
  }
}
