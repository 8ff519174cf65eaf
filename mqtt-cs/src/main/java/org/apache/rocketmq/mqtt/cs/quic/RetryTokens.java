// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.quic;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicTokenHandler;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.cs.Hmac;

/**
 * Makes each client prove that it receives packets at its address, before the server keeps state for it (RFC 9000 section
 * 8.1.2). A token is its expiry, a signature, and the client's first connection ID. Thread-safe.
 */
final class RetryTokens implements QuicTokenHandler {

    /** A client on a bad link repeats its packet after 1, 3, 7 and 15 seconds. */
    static final Duration LIFETIME = Duration.ofSeconds(20);

    private static final int SIGNATURE_BYTES = 16;
    private static final int ID_OFFSET = Long.BYTES + SIGNATURE_BYTES;

    private final LongSupplier nanos;
    private final Hmac hmac;
    private final Meters.Counter invalid;

    RetryTokens(LongSupplier nanos, RandomGenerator secrets, Meters meters) {
        byte[] key = new byte[32];
        secrets.nextBytes(key);
        this.nanos = nanos;
        this.hmac = new Hmac("HmacSHA256", key);
        this.invalid = meters.discard("quic_token");
    }

    @Override
    public boolean writeToken(ByteBuf out, ByteBuf firstId, InetSocketAddress address) {
        long expiry = nanos.getAsLong() + LIFETIME.toNanos();
        byte[] id = ByteBufUtil.getBytes(firstId);
        out.writeLong(expiry).writeBytes(sign(expiry, id, address)).writeBytes(id);
        return true;
    }

    /** Returns the offset of the first connection ID, or -1. */
    @Override
    public int validateToken(ByteBuf token, InetSocketAddress address) {
        if (isValid(ByteBufUtil.getBytes(token), address)) {
            return ID_OFFSET;
        }
        invalid.increment();
        return -1;
    }

    private boolean isValid(byte[] token, InetSocketAddress address) {
        if (token.length < ID_OFFSET) {
            return false;
        }
        long expiry = ByteBuffer.wrap(token).getLong();
        byte[] expected = sign(expiry, Arrays.copyOfRange(token, ID_OFFSET, token.length), address);
        return expiry - nanos.getAsLong() > 0
                && MessageDigest.isEqual(expected, Arrays.copyOfRange(token, Long.BYTES, ID_OFFSET));
    }

    private byte[] sign(long expiry, byte[] id, InetSocketAddress address) {
        byte[] numbers = ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(expiry)
                .putInt(address.getPort())
                .array();
        return Arrays.copyOf(
                hmac.of(numbers, Hmac.withLength(address.getAddress().getAddress()), id), SIGNATURE_BYTES);
    }

    @Override
    public int maxTokenLength() {
        return ID_OFFSET + Quic.MAX_CONN_ID_LEN;
    }
}
