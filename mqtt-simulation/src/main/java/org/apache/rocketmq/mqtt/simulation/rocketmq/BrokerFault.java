// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

/** What can happen to a broker for some time. */
public enum BrokerFault {
    /** The master is killed, and keeps all its data. */
    RESTART,
    /** The master becomes silent, and loses the messages that it has not flushed. */
    POWER_LOSS,
    PAUSE,
    /**
     * A controller elects the slave, and the master learns that late. Without a controller, the master is killed, and an
     * operator starts the slave as master. Without a slave to elect, the master only restarts.
     */
    FAILOVER,
    /** The routes lose the permission to write. The broker still stores what it gets. */
    READ_ONLY,
    DISK_FULL,
    /** Flow control refuses half of the sends. */
    BUSY,
    /** Sends wait for the lock of the commit log. They are stored even if their connection has ended. */
    SLOW_SENDS,
    INDEX_LAG,
    REPLICATION_LAG,
    SLAVE_RESTART,
    /** Some held pulls miss the arrival of a message, and some of light queues are never answered. */
    MISSED_WAKE_UPS,
    /** The name server does not learn of new topics, servers and masters. */
    LATE_REGISTRATION
}
