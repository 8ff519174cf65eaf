// SPDX-License-Identifier: Apache-2.0
/** Loads the data of the present view, and again while somebody looks at it. */
import { Problem, forgetRequests } from './api.js';
import { currentRoute } from './route.js';

/**
 * @typedef {object} View
 * @property {number} [every] Milliseconds between two loads. Without it the data is loaded once.
 * @property {(params: Record<string, string>) => unknown} title
 * @property {(params: Record<string, string>) => unknown} [tools] Controls beside the title.
 * @property {(params: Record<string, string>, signal: AbortSignal, former?: any) => Promise<any>} load
 * @property {(data: any, params: Record<string, string>) => unknown} render
 */

/** What the shell draws. */
export const page = {
  name: '',
  params: /** @type {Record<string, string>} */ ({}),
  view: /** @type {View | undefined} */ (undefined),
  data: /** @type {any} */ (undefined),
  problem: /** @type {Error | undefined} */ (undefined),
  isPaused: false,
};

let draw = () => {};
let signOut = () => {};
let loading = new AbortController();
let timer = 0;

/**
 * @param {Record<string, View>} views
 * @param {{draw: () => void, signOut: () => void}} actions
 */
export function startPages(views, actions) {
  ({ draw, signOut } = actions);
  addEventListener('hashchange', () => open(views));
  document.addEventListener('visibilitychange', schedule);
  return open(views);
}

/** @param {Record<string, View>} views */
async function open(views) {
  const { name, params } = currentRoute();
  // Data belongs to an address: with other parameters, its buttons would act on the wrong client or topic.
  Object.assign(page, { name, params, view: views[name], data: undefined, problem: undefined });
  scrollTo(0, 0);
  forgetRequests();
  draw();
  await reload();
}

/** Loads the view again, at once. */
export async function reload() {
  loading.abort();
  loading = new AbortController();
  await load(loading.signal, true);
}

/** Draws the present data again, after a change of what is selected. */
export const redraw = () => draw();

export function togglePause() {
  page.isPaused = !page.isPaused;
  draw();
  schedule();
}

/** @param {AbortSignal} signal @param {boolean} isWanted Whether the user asked for it. */
async function load(signal, isWanted) {
  clearTimeout(timer);
  try {
    const data = await page.view?.load(page.params, signal, page.data);
    if (signal.aborted) return;
    if (isWanted || !isInUse()) Object.assign(page, { data, problem: undefined });
  } catch (error) {
    if (signal.aborted) return;
    if (error instanceof Problem && error.status === 401) return signOut();
    if (!(error instanceof Problem)) console.error(error);
    page.problem = /** @type {Error} */ (error);
  }
  draw();
  schedule();
}

function schedule() {
  clearTimeout(timer);
  if (page.view?.every && !page.isPaused && !document.hidden) {
    timer = setTimeout(() => load(loading.signal, false), page.view.every);
  }
}

/** Rows must not move away from a pointer, and a selected text must stay. */
function isInUse() {
  const isSelected = getSelection()?.type === 'Range';
  return isSelected || document.querySelector('main tbody:hover, main tbody :focus, dialog[open]') !== null;
}
