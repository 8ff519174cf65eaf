// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.buffer.ByteBuf;
import org.apache.rocketmq.mqtt.cs.codec.PacketBoundaries;

/** Finds where the packets or frames for one client end. The bytes come in pieces of any size. Event loop only. */
@FunctionalInterface
public interface Boundaries {

    /** Passes the bytes from an index to the end of their packet or of the buffer, and returns their number. */
    int pass(ByteBuf bytes, int from);

    static Boundaries ofMqtt() {
        return new PacketBoundaries()::pass;
    }
}
