// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

/** How a broker copies its commit log to a second server. */
public enum Replication {
    NONE,
    ASYNC_SLAVE,
    /** The master answers a send when the slave has the message. */
    SYNC_SLAVE,
    /** Controller mode with {@code allAckInSyncStateSet=true}: sends and the index wait for a slave that is in sync. */
    CONTROLLER,
    /** Controller mode with its defaults: a failover can lose acknowledged messages. */
    CONTROLLER_ASYNC;

    public boolean hasController() {
        return this == CONTROLLER || this == CONTROLLER_ASYNC;
    }
}
