// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;

/** Handles the messages that backend services sent. */
interface BackendMessageHandler {

    /** Selects messages at the broker. Brokers that cannot filter return others, too. */
    PullFilter filter();

    /** Name in the saved checkpoints. */
    String name();

    /** Begins to handle a consume queue of a broker, from its checkpoint on. */
    QueueHandler begin(Broker broker, ShardAssignment assignment);
}
