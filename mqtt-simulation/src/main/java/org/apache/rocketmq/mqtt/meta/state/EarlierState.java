// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.storage.Storage;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.apache.rocketmq.mqtt.simulation.meta.MetaAge;

/** Gives empty tables the numbers of an old cluster. It is in this package because no command sets them. */
public final class EarlierState {
    private EarlierState() {}

    public static void write(Storage tables, MetaAge age) {
        try (StateTransaction transaction = new StateTransaction(
                tables, new EarliestTimes(), new StateHeader(), age.terms(), age.entries() - 1, 0)) {
            transaction.head.epoch = age.epoch();
            transaction.head.revision = age.routeRevision();
            transaction.head.clusterState = age.clusterRevision();
            age.bookmarks().forEach((name, value) -> transaction.put(Table.BOOKMARKS, Keys.of(name), value));
            StateHeader unused = transaction.commit();
        }
    }
}
