// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.history;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

/** One arrival of a message at a client. A repeated PUBLISH of QoS 2 before its PUBREL is none. */
public final class Delivery {
    public final Message message;
    public final Connection connection;
    public final int qos;
    public final long at;
    /** When it left the gateway. Known only for a bridge; otherwise the time of the arrival. */
    public long left;

    public int packetId;
    public int subscriptionId;
    public boolean dup;
    public boolean retained;
    /** When the client wrote PUBACK or PUBREC on the same connection. */
    public long acknowledged = NEVER;

    /** At QoS 2, its number among the messages that its session has released; 0 before the PUBREL. */
    public int released;

    public Delivery(Message message, Connection connection, int qos, long at) {
        this.message = message;
        this.connection = connection;
        this.qos = qos;
        this.at = at;
        this.left = at;
    }
    /** Whether a gateway has certainly read the acknowledgement. */
    public boolean isConfirmed() {
        return acknowledged < connection.heardByGateway;
    }

    public boolean isRejected() {
        return message.rejected && connection.client.protocol() == Profile.Protocol.AMQP;
    }

    public boolean isRequeued() {
        return message.requeued && !dup && connection.client.protocol() == Profile.Protocol.AMQP;
    }

    @Override
    public String toString() {
        return message + " reached " + connection + " at " + Times.text(at) + " with QoS " + qos;
    }
}
