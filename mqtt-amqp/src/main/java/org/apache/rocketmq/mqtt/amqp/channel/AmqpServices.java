// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import java.time.Duration;
import org.apache.rocketmq.mqtt.amqp.topology.QueueDirectory;
import org.apache.rocketmq.mqtt.amqp.topology.TenantExchanges;

/** What the AMQP connections of a gateway share. Any thread. */
public record AmqpServices(
        TenantExchanges exchanges,
        QueueDirectory queues,
        AmqpMeters meters,
        Duration consumerTimeout,
        String version) {}
