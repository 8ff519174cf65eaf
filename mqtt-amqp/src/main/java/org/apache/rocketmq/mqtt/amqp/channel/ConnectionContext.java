// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import org.apache.rocketmq.mqtt.amqp.codec.FrameWriter;
import org.apache.rocketmq.mqtt.cs.session.ServiceSession;

/**
 * What the channels of one connection share. Event loop only.
 *
 * @param takesCancels whether the client understands a {@code basic.cancel} of the gateway
 */
public record ConnectionContext(
        ServiceSession session,
        AmqpServices services,
        Queues queues,
        TransactionMemory transactions,
        FrameWriter writer,
        VirtualHost host,
        boolean takesCancels) {
    long nanoTime() {
        return session.owner().executor().ticker().nanoTime();
    }
}
