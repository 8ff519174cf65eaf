// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

final class PeerFrameDecoderTest {
    @Test
    void reportsAnInvalidLengthWithoutAnException() {
        EmbeddedChannel channel = new EmbeddedChannel(new PeerFrameDecoder(bytes -> {}));

        channel.writeInbound(Unpooled.copyInt(-1));

        assertThat(channel.inboundMessages()).singleElement().isInstanceOf(PeerFrame.Invalid.class);
    }
}
