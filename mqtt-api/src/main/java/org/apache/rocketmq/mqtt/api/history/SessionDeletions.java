// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.history;

import java.util.List;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.model.ClientId;

/** Remembers the latest sessions that operators deleted through this gateway. Safe for any thread. */
public final class SessionDeletions {

    private static final int MAX_DELETIONS = 10_000;

    private final Latest<Deletion> deletions = new Latest<>(MAX_DELETIONS);
    private final LongSupplier clock;

    private record Deletion(ClientId client, long atMillis) {}

    /** @param clock milliseconds since 1970 */
    SessionDeletions(LongSupplier clock) {
        this.clock = clock;
    }

    public void add(ClientId client) {
        deletions.add(new Deletion(client, clock.getAsLong()));
    }

    /** When sessions of a client were deleted, in milliseconds since 1970. */
    public List<Long> of(ClientId client) {
        return deletions.stream()
                .filter(each -> each.client.equals(client))
                .map(Deletion::atMillis)
                .toList();
    }
}
