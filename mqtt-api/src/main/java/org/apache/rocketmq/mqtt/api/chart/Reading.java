// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.chart;

/**
 * The meters of a gateway at one moment. All but the connections and the backlog are totals since its start.
 *
 * @param backlog at least so many messages wait for connected clients and shared groups
 * @param stored number of stored messages; {@code storeMillis} is their total time
 */
public record Reading(
        String gateway,
        long startedAtMillis,
        long atMillis,
        long connections,
        long backlog,
        long received,
        long sent,
        long discarded,
        long stored,
        double storeMillis,
        long processorMillis) {

    /** The same gateway at its start. */
    Reading atStart() {
        return new Reading(gateway, startedAtMillis, startedAtMillis, 0, 0, 0, 0, 0, 0, 0, 0);
    }
}
