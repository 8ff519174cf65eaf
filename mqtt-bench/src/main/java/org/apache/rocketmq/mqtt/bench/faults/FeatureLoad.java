// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import org.apache.rocketmq.mqtt.bench.load.Report;

/** The clients that use one feature during a run. */
interface FeatureLoad extends AutoCloseable {
    /** Returns when messages may be sent. On the thread of the scenario. */
    void start();

    /** Sends the message with this number, from 0, if its client has a connection. On the thread of the scene. */
    void send(long index);

    FeatureChecker checker();

    /** Adds faults that the checker does not know. */
    default void describe(Report report) {}

    @Override
    default void close() {}
}
