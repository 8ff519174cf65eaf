// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.topology;

/** A master (id 0) or slave of a broker, at {@code host:port}. */
public record Replica(long id, String address) {
    public boolean isMaster() {
        return id == 0;
    }
}
