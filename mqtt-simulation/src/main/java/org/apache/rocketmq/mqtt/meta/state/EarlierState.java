// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.Map;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.storage.Storage;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;

/** Gives empty tables the numbers of an old cluster. It is in this package because no command sets them. */
public final class EarlierState {
    public record Counters(long epoch, long routeRevision, long clusterRevision) {}

    private EarlierState() {}

    public static void write(Storage tables, long term, long index, Counters counters, Map<String, Long> bookmarks) {
        try (StateTransaction transaction =
                new StateTransaction(tables, new EarliestTimes(), new StateHeader(), term, index, 0)) {
            transaction.head.epoch = counters.epoch();
            transaction.head.revision = counters.routeRevision();
            transaction.head.clusterState = counters.clusterRevision();
            bookmarks.forEach((name, value) -> transaction.put(Table.BOOKMARKS, Keys.of(name), value));
            var _ = transaction.commit();
        }
    }
}
