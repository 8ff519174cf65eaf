// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

/** Whether the first broker has a second replica, and who chooses the master. */
enum Replication {
    NONE,
    /** An asynchronous master and a slave, with fixed roles. */
    SLAVE,
    /** A controller in the name server elects the master. */
    CONTROLLER
}
