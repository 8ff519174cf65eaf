// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket;
import org.apache.rocketmq.mqtt.cs.codec.PacketType;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientConnection;

/**
 * Holds the answers to a resumed session until it was sent the messages that have waited for it: a device may sleep again at its
 * first answer. Its packets take effect meanwhile. Event loop only; ends with its release.
 */
final class FirstAnswers {
    /**
     * A client that sends so many packets does not wait for an answer.
     * See {@code FirstAnswersTest#aClientThatSendsManyPacketsGetsThemInOrder}.
     */
    private static final int MOST = 256;

    private final ClientConnection connection;
    private final Consumer<OutgoingPacket> write;
    private final List<OutgoingPacket> held = new ArrayList<>(0);

    FirstAnswers(ClientConnection connection, Consumer<OutgoingPacket> write) {
        this.connection = connection;
        this.write = write;
    }

    /** Returns false if the packet must not wait. The caller then releases those before it. */
    boolean add(OutgoingPacket packet) {
        if (packet instanceof OutgoingPacket.Ack ack && ack.type() == PacketType.PUBREL) {
            write.accept(packet); // it belongs to a delivery
            return true;
        }
        if (held.size() == MOST
                || !(packet instanceof OutgoingPacket.Ack || packet instanceof OutgoingPacket.PingResp)) {
            return false;
        }
        held.add(packet);
        if (packet instanceof OutgoingPacket.PingResp) {
            Future<?> _ = connection.schedule(
                    () -> {
                        if (held.remove(packet)) {
                            write.accept(packet);
                        }
                    },
                    PacketOrder.LONGEST_PING_WAIT);
        }
        return true;
    }

    void release() {
        List<OutgoingPacket> all = List.copyOf(held);
        held.clear();
        all.forEach(write);
    }
}
