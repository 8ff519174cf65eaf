// SPDX-License-Identifier: Apache-2.0
/** The operations that this gateway offers, read from its openapi.json. */

/** @typedef {{method: string, path: string, role: string, query: string[], isInTenants: boolean, needsClusterCaller: boolean}} Operation */

/** A role and the roles that it includes. */
const INCLUDED = {
  admin: ['admin', 'operator', 'viewer', 'publisher'],
  operator: ['operator', 'viewer', 'publisher'],
  viewer: ['viewer'],
  publisher: ['publisher'],
};

/** @type {Map<string, Operation>} */
const operations = new Map();
let role = '';

/** The tenant within which the console works, empty for the whole cluster; and whether the user belongs to it. */
export const scope = { tenant: '', isOwn: false };

/** @type {Record<string, number>} The numbers from which on a client needs attention. */
export const attention = {};

/** @param {{paths: Record<string, Record<string, any>>, 'x-attention': Record<string, number>}} openapi */
export function readContract(openapi) {
  Object.assign(attention, openapi['x-attention']);
  operations.clear();
  for (const [path, verbs] of Object.entries(openapi.paths)) {
    for (const [method, operation] of Object.entries(verbs)) {
      if (!operation.operationId || operation['x-planned']) continue;
      const query = (operation.parameters ?? [])
        .filter((one) => one.in === 'query' && !path.includes(`{${one.name}}`))
        .map((one) => one.name);
      operations.set(operation.operationId, {
        method: method.toUpperCase(),
        path,
        role: operation['x-role'],
        query,
        isInTenants: 'x-tenant' in operation,
        needsClusterCaller: 'x-cluster-callers' in operation,
      });
    }
  }
}

/** @param {string} name Role of the user. */
export function setRole(name) {
  role = name;
}

/**
 * Whether the gateway has this operation, and the user may use it.
 *
 * @param {string} operationId
 */
export function offers(operationId) {
  const operation = operations.get(operationId);
  if (!operation || (scope.tenant && !operation.isInTenants) || (scope.isOwn && operation.needsClusterCaller)) return false;
  return !operation.role || (INCLUDED[role] ?? []).includes(operation.role);
}

/** @param {string} operationId */
export function operationOf(operationId) {
  const operation = operations.get(operationId);
  if (!operation) throw new Error(`This gateway has no operation ${operationId}.`);
  return operation;
}
