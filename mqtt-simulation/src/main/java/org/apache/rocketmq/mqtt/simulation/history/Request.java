// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.history;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

/** A packet that the server must answer on the same connection. */
public final class Request {
    /** From this delay on, the front may answer a PINGREQ itself (docs/internals/link.md). */
    private static final long FRONT_ANSWERS = SECOND * 3 / 10;

    public final Connection connection;
    public final String packet;
    public final boolean needsMetadata;
    public final long sent;
    public long answered = NEVER;
    public boolean refused;

    Request(Connection connection, String packet, boolean needsMetadata, long sent) {
        this.connection = connection;
        this.packet = packet;
        this.needsMetadata = needsMetadata;
        this.sent = sent;
    }

    public boolean isPing() {
        return packet.equals("PINGREQ");
    }

    public void answer(long now) {
        answered = now;
        connection.heard = Math.max(connection.heard, sent);
        if (!isPing() || connection.gateway != Connection.UNKNOWN_GATEWAY || now - sent < FRONT_ANSWERS) {
            connection.heardByGateway = Math.max(connection.heardByGateway, sent);
        }
    }

    @Override
    public String toString() {
        return packet + " that " + connection + " sent at " + Times.text(sent);
    }
}
