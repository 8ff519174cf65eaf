// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a CONNECT.
 *
 * @param user empty: neither user name nor password
 * @param keepAliveSeconds 0: off
 * @param receiveMaximum most messages of QoS 1 and 2 that the server may send before one is acknowledged; 0: the client
 *     speaks MQTT 3.1.1, which has no such limit
 */
public record Connect(
        String clientId,
        String user,
        String password,
        int keepAliveSeconds,
        boolean clean,
        @Nullable Publish will,
        int receiveMaximum) {

    /** For MQTT 3.1.1. */
    public Connect(
            String clientId,
            String user,
            String password,
            int keepAliveSeconds,
            boolean clean,
            @Nullable Publish will) {
        this(clientId, user, password, keepAliveSeconds, clean, will, 0);
    }

    /** The same for MQTT 5.0. */
    public Connect mqtt5(int newReceiveMaximum) {
        return new Connect(clientId, user, password, keepAliveSeconds, clean, will, newReceiveMaximum);
    }

    public Connect withWill(Publish newWill) {
        return new Connect(clientId, user, password, keepAliveSeconds, clean, newWill, receiveMaximum);
    }

    public boolean isMqtt5() {
        return receiveMaximum > 0;
    }

    /** For people. */
    public String version() {
        return isMqtt5() ? "5.0" : "3.1.1";
    }

    /** The whole packet. */
    public byte[] bytes() {
        ByteBuf out = Unpooled.buffer();
        Frames.connect(out, this);
        return ByteBufUtil.getBytes(out);
    }
}
