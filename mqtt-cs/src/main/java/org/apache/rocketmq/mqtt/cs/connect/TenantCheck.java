// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.connect;

import io.netty.channel.Channel;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.jspecify.annotations.Nullable;

/**
 * Decides the tenant of one connection, for MQTT and AMQP. The login names the tenant. The <i>entrance</i> (listener, TLS
 * server name and virtual host) can only demand one, because any client can choose it. Event loop only.
 */
final class TenantCheck {
    private final Tenants tenants;
    private final Channel channel;
    private Tenant virtualHost = Tenant.DEFAULT;
    private Tenant intended = Tenant.DEFAULT;

    /** A refusal is reported to the operators of this tenant. */
    private Tenant meant = Tenant.DEFAULT;

    /** @param detail for operators, also those of a tenant, so it names no second tenant */
    record Denial(RefusalReason reason, String detail) {}

    TenantCheck(Tenants tenants, Channel channel) {
        this.tenants = tenants;
        this.channel = channel;
    }

    void useVirtualHost(Tenant named) {
        virtualHost = named;
    }

    boolean hasTenants() {
        return !tenants.all().isEmpty();
    }

    /** The default tenant if the entrance names none. */
    Tenant entrance() {
        ConnectionOrigin origin = ConnectionOrigin.of(channel);
        Tenant ofSocket = origin.tenant().isDefault() ? ofServerName(origin) : origin.tenant();
        return ofSocket.isDefault() ? virtualHost : ofSocket;
    }

    private Tenant ofServerName(ConnectionOrigin origin) {
        return Objects.requireNonNullElse(tenants.ofServerName(origin.serverName()), Tenant.DEFAULT);
    }

    /** Whether the login can only be for the tenant of the entrance. */
    boolean isDecided() {
        return !hasTenants() || !entrance().isDefault();
    }

    /** Until the login is accepted, the entrance and this name tell which tenant the client means. */
    void useUserName(@Nullable String user) {
        intended = intendedBy(user);
        meant = intended;
    }

    /** The login waits among those of this tenant, and its failure counts there. The tenant may be deleted. */
    Tenant intended() {
        return intended;
    }

    private Tenant intendedBy(@Nullable String user) {
        Tenant entrance = entrance();
        if (user == null || !entrance.isDefault()) {
            return entrance;
        }
        Tenant assigned = Objects.requireNonNullElse(tenants.assignments().tenantOfUser(user), entrance);
        return assigned.isDefault() ? tenants.everOfPrefix(user) : assigned;
    }

    /** A client id as operators see it: qualified if its tenant exists, because events are stored there. */
    String nameOf(String sent) {
        String local = sent.replace(Tenant.MARK, "$tenant?");
        return local.isEmpty() || !tenants.exists(meant) ? local : meant.qualify(local);
    }

    /** Why no login can succeed with these names at this entrance; null if one can. */
    @Nullable
    Denial beforeLogin(ClientId id, @Nullable String user) {
        return check(entrance(), id, Objects.requireNonNullElse(user, ""), RefusalReason.PROTOCOL_ERROR);
    }

    /**
     * Why an accepted client must be refused; null if {@link Accepted#person} may connect. Runs one of the two tasks.
     *
     * @param onFailedLogin a login for another tenant counts like a wrong password, and does not name the client
     */
    @Nullable
    Denial afterLogin(Accepted login, ClientId requested, Runnable onFailedLogin, Runnable onLogin) {
        ClientId id = Objects.requireNonNullElse(login.client(), requested);
        Denial denial = check(login.tenant(), id, login.user(), RefusalReason.NOT_AUTHORIZED);
        if (denial != null && denial.reason() == RefusalReason.WRONG_TENANT) {
            onFailedLogin.run();
        } else {
            meant = login.tenant();
            onLogin.run();
        }
        return denial;
    }

    /** Why a client of this tenant may not connect here now; null if it may. */
    @Nullable
    Denial check(Tenant tenant) {
        ConnectionOrigin origin = ConnectionOrigin.of(channel);
        if (!admits(origin.tenant(), tenant)) {
            return new Denial(RefusalReason.WRONG_TENANT, "the listener is for another tenant than the login");
        } else if (!admits(ofServerName(origin), tenant)) {
            return new Denial(
                    RefusalReason.WRONG_TENANT, "the server name is for another tenant than the listener or login");
        } else if (!admits(virtualHost, tenant)) {
            return new Denial(RefusalReason.WRONG_TENANT, "the virtual host is for another tenant than the connection");
        } else if (!tenants.exists(tenant)) {
            return new Denial(RefusalReason.UNKNOWN_TENANT, "tenant " + tenant);
        }
        return tenants.isActive(tenant) ? null : new Denial(RefusalReason.TENANT_SUSPENDED, "tenant " + tenant);
    }

    private @Nullable Denial check(Tenant tenant, ClientId id, String user, RefusalReason ifInvalid) {
        String fault = faultOf(id.value(), tenant);
        if (fault != null) {
            return new Denial(ifInvalid, "client id: " + fault);
        }
        fault = faultOf(user, tenant);
        return fault == null ? check(tenant) : new Denial(ifInvalid, "user name: " + fault);
    }

    private static boolean admits(Tenant named, Tenant tenant) {
        return named.isDefault() || named.equals(tenant);
    }

    private static @Nullable String faultOf(String local, Tenant tenant) {
        String fault = Tenant.faultOfLocal(local);
        return fault != null || tenant.isDefault() ? fault : ClientId.fault(tenant.qualify(local));
    }
}
