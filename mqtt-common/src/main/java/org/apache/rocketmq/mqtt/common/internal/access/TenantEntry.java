// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Tenant;

/**
 * A tenant as the metadata stores it.
 *
 * @param serverNames TLS server names that lead to it, in lower case and without spaces
 */
public record TenantEntry(Tenant tenant, State state, long createdAtMillis, List<String> serverNames) {
    /** The metadata stores the names. */
    public enum State {
        ACTIVE,
        /** Its clients are refused, and its data stays. */
        SUSPENDED,
        /** Its clients are refused while gateways remove its data. Its row goes last. */
        DELETING
    }

    public TenantEntry {
        serverNames = List.copyOf(serverNames);
    }

    public TenantEntry with(State next) {
        return new TenantEntry(tenant, next, createdAtMillis, serverNames);
    }

    public static TenantEntry of(AccessStore.Row row) {
        List<String> words = List.of(row.value().split(" ", -1));
        return new TenantEntry(
                new Tenant(row.name()),
                State.valueOf(words.get(0)),
                Long.parseLong(words.get(1)),
                words.subList(2, words.size()));
    }

    String text() {
        return (state + " " + createdAtMillis + " " + String.join(" ", serverNames)).strip();
    }
}
