// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.history;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

/** A SUBSCRIBE for a filter that the session has already. The messages must not be interrupted [MQTT-3.8.4-3]. */
public final class Change {
    public final int qos;
    /** The connection on which it was first sent. */
    public final Connection connection;

    public final long requested;
    public long granted = NEVER;

    public Change(int qos, Connection connection, long requested) {
        this.qos = qos;
        this.connection = connection;
        this.requested = requested;
    }

    boolean precedes(Message message) {
        return granted < message.sent
                || (requested < message.sent && granted < connection.ended && message.isSentOnlyOn(connection));
    }
}
