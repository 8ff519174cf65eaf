// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.http.ApiException.Code;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/** Finds the scope of a request, and refuses what its caller may not do there. Does not block. */
record Scopes(Tenants tenants) {
    private static final String PARAMETER = "tenant";

    /** The tenant of the caller, or else the one in the query. */
    static Tenant wanted(@Nullable Caller caller, Map<String, List<String>> query) {
        if (caller != null && !caller.tenant().isDefault()) {
            return caller.tenant();
        }
        List<String> chosen = query.getOrDefault(PARAMETER, List.of());
        return chosen.isEmpty() || Tenant.fault(chosen.get(0)) != null ? Tenant.DEFAULT : new Tenant(chosen.get(0));
    }

    /** @throws ApiException if the request is refused */
    Scope of(Route route, Request request) {
        Caller caller = request.sender();
        Tenant tenant = wanted(caller, request.query());
        String chosen = request.query(PARAMETER);
        if (chosen != null && Tenant.fault(chosen) != null) {
            throw ApiException.invalid("tenant: " + Tenant.fault(chosen));
        } else if (tenant.isDefault()) {
            return Scope.CLUSTER;
        } else if (chosen != null && !chosen.equals(tenant.name())) {
            throw ApiException.forbidden("tenant: not yours (expected: " + tenant + ")");
        }
        if (caller != null && !caller.mayEnter(tenant)) {
            throw ApiException.forbidden("tenant: " + tenant + " (expected: a publisher's token of that tenant)");
        }
        Map<String, NameKind> names = route.tenantNames();
        if (names == null) {
            throw ApiException.forbidden(route.method() + " " + route.path()
                    + " concerns the whole cluster (expected: a request outside the tenant " + tenant + ")");
        }
        if (caller != null && route.audience() == Route.Audience.ROLE) { // strangers must not learn which tenants exist
            checkState(tenant, caller, route);
        }
        return new Scope(tenant, names);
    }

    private void checkState(Tenant tenant, Caller caller, Route route) {
        TenantEntry entry = tenants.find(tenant);
        boolean isOwn = !caller.tenant().isDefault();
        if (entry == null) {
            String missing = "the tenant " + tenant + " does not exist";
            throw isOwn
                    ? ApiException.forbidden(missing)
                    : ApiException.notFound(missing + ". Create it with: mqttctl tenants add " + tenant);
        }
        boolean changes = !route.method().equals("GET") && route.role() != Role.VIEWER;
        if (entry.state() == TenantEntry.State.DELETING && (isOwn || changes)) {
            throw new ApiException(
                    isOwn ? Code.FORBIDDEN : Code.CONFLICT, "the tenant " + tenant + " is being deleted");
        } else if (entry.state() == TenantEntry.State.SUSPENDED && isOwn && changes) {
            throw ApiException.forbidden(
                    "the tenant " + tenant + " is suspended (expected: a request that only reads)");
        }
    }
}
