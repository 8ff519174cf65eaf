// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.util.List;
import java.util.Locale;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;

/** What a quota limits. The metadata stores the positions, so new kinds go to the end. */
public enum QuotaKind {
    CONNECTIONS,
    SESSIONS,
    RETAINED_BYTES,
    GROUPS,
    QUEUES,
    EXCHANGES,
    REPLAYS,
    DELAYED,
    RECEIPTS,
    TOPICS,
    MESSAGE_RATE,
    BYTE_RATE,
    CONNECT_RATE,
    USERS;

    /** Stands in place of a {@link #tag} when the disk of the metadata is full. */
    public static final String FULL_DISK = "disk";

    public static final Codec<QuotaKind> CODEC = Codec.numbered("kind of quota", List.of(values()));

    /** Whether it limits what a whole tenant does in a second, instead of what exists. */
    public boolean isRate() {
        return this == MESSAGE_RATE || this == BYTE_RATE || this == CONNECT_RATE;
    }

    /** Whether only a whole tenant can have such a limit. */
    public boolean isOfWholeTenant() {
        return isRate() || this == USERS;
    }

    /** The limit of a tenant until an operator sets one. Its queues and users take from what all tenants share. */
    public long firstLimitOfTenant() {
        return switch (this) {
            case QUEUES -> 1_000;
            case USERS -> 100_000;
            default -> Quotas.UNLIMITED;
        };
    }

    /** The name for clients, operators and metrics. */
    public String tag() {
        return name().toLowerCase(Locale.ROOT);
    }
}
