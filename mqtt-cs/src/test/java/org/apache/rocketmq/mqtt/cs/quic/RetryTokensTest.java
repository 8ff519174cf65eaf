// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.quic;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.net.InetSocketAddress;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.junit.jupiter.api.Test;

final class RetryTokensTest {
    private static final InetSocketAddress CLIENT = new InetSocketAddress("192.0.2.1", 4_000);
    private static final byte[] ID = {1, 2, 3, 4, 5, 6, 7, 8};

    private final AtomicLong clock = new AtomicLong();
    private final RetryTokens tokens = new RetryTokens(clock::get, new Random(1), new CountingMeters());

    private ByteBuf token() {
        ByteBuf token =
                Unpooled.wrappedBuffer(new byte[tokens.maxTokenLength()]).clear();
        tokens.writeToken(token, Unpooled.wrappedBuffer(ID), CLIENT);
        return token;
    }

    @Test
    void returnsTheFirstIdUntilTheTokenExpires() {
        ByteBuf token = token();
        clock.set(RetryTokens.LIFETIME.toNanos() - 1);
        assertThat(ByteBufUtil.getBytes(token, tokens.validateToken(token, CLIENT), ID.length))
                .isEqualTo(ID);

        clock.incrementAndGet();
        assertThat(tokens.validateToken(token, CLIENT)).isEqualTo(-1);
    }

    @Test
    void isValidForOneAddressAndOneServer() {
        RetryTokens other = new RetryTokens(clock::get, new Random(2), new CountingMeters());

        assertThat(tokens.validateToken(token(), new InetSocketAddress("192.0.2.2", 4_000)))
                .isEqualTo(-1);
        assertThat(tokens.validateToken(token(), new InetSocketAddress("192.0.2.1", 4_001)))
                .isEqualTo(-1);
        assertThat(other.validateToken(token(), CLIENT)).isEqualTo(-1);
    }

    @Test
    void refusesChangedAndShortenedTokens() {
        for (int i = 0; i < token().readableBytes(); i++) {
            ByteBuf changed = token();
            changed.setByte(i, changed.getByte(i) ^ 1);
            assertThat(tokens.validateToken(changed, CLIENT)).isEqualTo(-1);
            assertThat(tokens.validateToken(token().slice(0, i), CLIENT)).isEqualTo(-1);
        }
    }
}
