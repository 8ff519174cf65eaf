// SPDX-License-Identifier: Apache-2.0
/** The tenant within which the console works. An operator of the whole cluster chooses it, for each browser tab. */
import { html, nothing } from '../lit/lit-html.js';
import { call, forgetRequests, settled } from '../core/api.js';
import { offers, scope } from '../core/contract.js';
import { t, word } from '../core/texts.js';

const CHOSEN = 'mqtt.tenant';
const SEVERITIES = { active: 'ok', suspended: 'warning', deleting: 'error' };

/** @type {string[]} */
let names = [];

/** @param {{tenant?: string}} user */
export async function startScope(user) {
  Object.assign(scope, { tenant: user.tenant ?? '', isOwn: user.tenant !== undefined });
  if (!offers('tenants')) return;
  const { items = [] } = await settled(call('tenants', { limit: 1000 }));
  forgetRequests();
  offerTenants(items);
  scope.tenant = sessionStorage.getItem(CHOSEN) ?? '';
}

/** @param {{name: string}[]} tenants */
export function offerTenants(tenants) {
  names = [...new Set([...names, ...tenants.map(({ name }) => name)])].sort();
}

/** Loads the console again, so that no view keeps names of the former tenant. @param {string} name Empty: none. */
export function chooseTenant(name) {
  sessionStorage.setItem(CHOSEN, name);
  history.replaceState(null, '', '#/');
  location.reload();
}

export const forgetTenant = () => sessionStorage.removeItem(CHOSEN);

export function tenantChoice() {
  if (scope.isOwn) return html`<strong>${scope.tenant}</strong>`;
  const all = [...new Set([...names, scope.tenant])].filter(Boolean);
  return all.length === 0
    ? nothing
    : html`<select aria-label=${t('tenants.tenant')} @change=${({ target }) => chooseTenant(target.value)}>
        <option value="">${t('tenants.cluster')}</option>
        ${all.map((name) => html`<option value=${name} .selected=${name === scope.tenant}>${name}</option>`)}
      </select>`;
}

/** @param {{state: string}} tenant */
export const tenantState = ({ state }) => html`<span class="state ${SEVERITIES[state]}">${word('tenantState', state)}</span>`;
