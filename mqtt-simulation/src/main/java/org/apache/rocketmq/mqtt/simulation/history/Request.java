// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.history;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

/** A packet that the server must answer on the same connection. */
public final class Request {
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
    }

    @Override
    public String toString() {
        return packet + " that " + connection + " sent at " + Times.text(sent);
    }
}
