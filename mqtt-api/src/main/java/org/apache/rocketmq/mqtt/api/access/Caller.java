// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.access;

import com.google.gson.annotations.SerializedName;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/**
 * Who sends a request: a token, or a person who has signed in.
 *
 * @param via null for a token
 */
public record Caller(String name, Role role, @Nullable Via via) {

    /** How a person signs in. */
    public enum Via {
        @SerializedName("password")
        PASSWORD,
        @SerializedName("provider")
        PROVIDER
    }

    public Caller(String name, Role role) {
        this(name, role, null);
    }

    /** A publisher without a tenant is a program of the default tenant, and does not operate the cluster. */
    public boolean mayEnter(Tenant other) {
        return other.equals(tenant()) || (tenant().isDefault() && role != Role.PUBLISHER);
    }

    /** Null for a caller of the whole cluster. */
    public @Nullable String tenantName() {
        return tenant().isDefault() ? null : tenant().name();
    }

    /** The default one for a caller of the whole cluster. */
    public Tenant tenant() {
        return Tenant.of(name);
    }

    /** The name for access rules. A person may choose the name at a provider, so it must not equal that of a client or token. */
    public String user() {
        return via == Via.PROVIDER ? tenant().qualify("oidc:" + Tenant.local(name)) : name;
    }
}
