// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Verdict;

/**
 * The claim of a token, or the member of an HTTP answer, that names the tenant of a login.
 *
 * @param name empty: all logins are of the default tenant
 */
record TenantField(String name) {

    Verdict addTo(Verdict verdict, Map<?, ?> json) {
        Object value = name.isEmpty() ? null : json.get(name);
        if (value == null || !(verdict instanceof Accepted accepted)) {
            return verdict;
        }
        return value instanceof String text ? inTenant(accepted, text) : RefusalReason.UNKNOWN_TENANT.verdict();
    }

    /** Refuses a name that no tenant can have: the client must not end up in the default tenant. */
    static Verdict inTenant(Accepted login, String tenant) {
        if (tenant.isEmpty() || tenant.equals(Tenant.DEFAULT.toString())) {
            return login;
        }
        return Tenant.fault(tenant) == null ? login.in(new Tenant(tenant)) : RefusalReason.UNKNOWN_TENANT.verdict();
    }
}
