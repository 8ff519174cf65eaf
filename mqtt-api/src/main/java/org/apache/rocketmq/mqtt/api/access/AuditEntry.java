// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.access;

import com.google.gson.annotations.SerializedName;
import java.time.Instant;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A request in the audit log.
 *
 * @param who name of the token or the person; empty if it is unknown
 * @param action method and path, and the body of changes that have one, except for messages and passwords
 * @param result HTTP status
 * @param count publishes of this token and address, of which this is the last; null for other kinds
 * @param via how the person signs in; null for a token
 * @param tenant within which the request was made; null for the whole cluster
 */
public record AuditEntry(
        Instant at,
        String gateway,
        Kind kind,
        String who,
        @Nullable Role role,
        String address,
        String action,
        int result,
        @Nullable String reason,
        @Nullable Long count,
        Caller.@Nullable Via via,
        @Nullable String tenant) {

    /** Each kind has its own room, so that one cannot displace another. */
    public enum Kind {
        /** A request of an operator or admin that changes something, even if it failed. */
        @SerializedName("change")
        CHANGE,
        @SerializedName("publish")
        PUBLISH,
        /** Signing in and out, and requests that were refused for their token or path. */
        @SerializedName("access")
        ACCESS
    }

    public AuditEntry {
        Objects.requireNonNull(at, "at");
        Objects.requireNonNull(gateway, "gateway");
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(who, "who");
        Objects.requireNonNull(action, "action");
    }

    /** A text that grows with the time, and is different for each entry of the cluster. */
    public String position() {
        return String.format(Locale.ROOT, "%011d%09d-%s", at.getEpochSecond(), at.getNano(), gateway);
    }

    AuditEntry counted(long publishes) {
        return new AuditEntry(at, gateway, kind, who, role, address, action, result, reason, publishes, via, tenant);
    }
}
