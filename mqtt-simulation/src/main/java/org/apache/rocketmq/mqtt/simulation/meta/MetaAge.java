// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.meta;

import java.util.Map;
import org.apache.rocketmq.mqtt.meta.state.EarlierState;

/**
 * What a group of the metadata has from the years before a run. The model of the log counts its own terms and entries
 * from 0, and a member adds the earlier ones.
 *
 * @param entries the number of earlier entries of the log, which a snapshot has replaced
 */
public record MetaAge(
        long terms, long entries, long epoch, long routeRevision, long clusterRevision, Map<String, Long> bookmarks) {
    public static final MetaAge NEW = new MetaAge(0, 0, 0, 0, 0, Map.of());

    /** The tables of that snapshot. */
    MemoryStorage newTables() {
        MemoryStorage tables = new MemoryStorage();
        if (!equals(NEW)) {
            EarlierState.write(
                    tables,
                    terms,
                    entries - 1,
                    new EarlierState.Counters(epoch, routeRevision, clusterRevision),
                    bookmarks);
        }
        return tables;
    }
}
