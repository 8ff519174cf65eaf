// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.codec;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.Method;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.cs.codec.InboundDecoder;
import org.apache.rocketmq.mqtt.cs.codec.IncompletePackets;
import org.apache.rocketmq.mqtt.cs.codec.KnownProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the bytes from a client into one {@link Greeting} and then {@link Command}s. At the first error it emits an {@link
 * AmqpException} and ignores all further bytes. Owns the incomplete content of each channel. Event loop only.
 */
public final class FrameDecoder extends InboundDecoder {
    static final long PROTOCOL_HEADER = 0x414D5150_00000901L;

    /** Type, channel and length. */
    static final int FRAME_HEADER = 7;

    static final int FRAME_OVERHEAD = FRAME_HEADER + 1;

    /** Before the client has chosen a size. Tokens in the password need more than the 4 KB of the specification. */
    private static final int FIRST_FRAME_SIZE = 16 << 10;

    /** The incomplete content of all channels may be as large as so many of the largest messages. */
    private static final int INCOMPLETE_MESSAGES = 4;

    /** In a content header, after the class and the weight. */
    private static final int BODY_SIZE_AT = 4;

    private final int maxMessageSize;
    private final Map<Integer, Incomplete> incomplete = new HashMap<>();
    private int maxFrameSize = FIRST_FRAME_SIZE;
    private int maxChannel;
    private boolean isGreeted;
    private boolean hasRead;
    private long keptBytes;

    /** The first bytes of a connection. */
    public enum Greeting {
        AMQP_0_9_1
    }

    /**
     * Any other first bytes.
     *
     * @param mistake null if they are of no known protocol, or of another version
     */
    public record OtherProtocol(@Nullable String mistake) {}

    private static final class Incomplete {
        final Method method;

        /** Parsed when the body is complete, because tables need many times their size. Empty while a body is skipped. */
        byte @Nullable [] header;

        long missing;
        int size;

        /** Grows with the bytes that arrive, not with those that are announced. Null while a body is skipped. */
        @Nullable
        ByteArrayOutputStream body;

        Incomplete(Method method) {
            this.method = method;
        }
    }

    /** @param maxMessageSize of body and properties, in bytes */
    public FrameDecoder(Channel channel, int maxMessageSize, IncompletePackets incompletePackets) {
        super(channel, incompletePackets);
        this.maxMessageSize = maxMessageSize;
    }

    /** Applies the limits on which client and gateway have agreed. */
    public void tune(int frameSize, int channels) {
        maxFrameSize = frameSize;
        maxChannel = channels;
    }

    /** Whether bytes have arrived since the last call. */
    public boolean takeActivity() {
        boolean result = hasRead;
        hasRead = false;
        return result;
    }

    @Override
    protected int keptBytes() {
        return (int) Math.min(keptBytes, Integer.MAX_VALUE / 2);
    }

    @Override
    protected @Nullable Object next(ByteBuf in) {
        hasRead = true;
        if (!isGreeted) {
            return in.readableBytes() < Long.BYTES ? null : greeting(in);
        }
        try {
            Command command = null;
            while (command == null && hasFrame(in)) {
                command = readFrame(in);
            }
            return command;
        } catch (AmqpException e) {
            finish();
            incomplete.clear();
            return e;
        }
    }

    private Object greeting(ByteBuf in) {
        isGreeted = true;
        ByteBuf header = in.readSlice(Long.BYTES);
        if (header.getLong(0) == PROTOCOL_HEADER) {
            return Greeting.AMQP_0_9_1;
        }
        finish();
        return new OtherProtocol(KnownProtocol.AMQP.mistakeIn(header));
    }

    private boolean hasFrame(ByteBuf in) {
        if (in.readableBytes() < FRAME_HEADER) {
            return false;
        }
        int type = in.getUnsignedByte(in.readerIndex());
        long length = in.getUnsignedInt(in.readerIndex() + 3);
        if (type != AMQP.FRAME_HEARTBEAT && (type < AMQP.FRAME_METHOD || type > AMQP.FRAME_BODY)) {
            throw ReplyCode.FRAME_ERROR.because("frame type: " + type + " (expected: 1, 2, 3 or 8)");
        } else if (type == AMQP.FRAME_HEARTBEAT && length > 0) {
            throw ReplyCode.FRAME_ERROR.because("heartbeat size: " + length + " (expected: 0)");
        } else if (length > maxFrameSize) { // some clients do not count the overhead, and RabbitMQ accepts that
            throw ReplyCode.FRAME_ERROR.because("frame size: " + length + " (expected: at most " + maxFrameSize + ")");
        }
        return in.readableBytes() >= length + FRAME_OVERHEAD;
    }

    private @Nullable Command readFrame(ByteBuf in) {
        int type = in.readUnsignedByte();
        int channel = in.readUnsignedShort();
        byte[] payload = new byte[in.readInt()];
        in.readBytes(payload);
        if (in.readUnsignedByte() != AMQP.FRAME_END) {
            throw ReplyCode.FRAME_ERROR.because("invalid end of a frame (expected: 0xCE)");
        } else if (channel > maxChannel) {
            throw ReplyCode.NOT_ALLOWED.because("channel: " + channel + " (expected: at most " + maxChannel + ")");
        }
        return switch (type) {
            case AMQP.FRAME_METHOD -> method(channel, payload);
            case AMQP.FRAME_HEADER -> header(channel, payload);
            case AMQP.FRAME_BODY -> body(channel, payload);
            default -> {
                if (channel != 0) {
                    throw unexpected("heartbeat", channel);
                }
                yield null;
            }
        };
    }

    private static AmqpException unexpected(String frame, int channel) {
        return ReplyCode.UNEXPECTED_FRAME.because(frame + " frame out of order on channel " + channel);
    }

    private @Nullable Command method(int channel, byte[] payload) {
        if (incomplete.containsKey(channel)) {
            throw unexpected("method", channel);
        }
        Method method = FramePayloads.method(payload);
        if (!method.hasContent()) {
            return new Command(channel, method, null, payload.length);
        } else if (channel == 0) {
            throw ReplyCode.CHANNEL_ERROR.because("content on channel 0 (expected: an open channel)");
        }
        Incomplete content = new Incomplete(method);
        incomplete.put(channel, content);
        keep(content, payload.length);
        return null;
    }

    private @Nullable Command header(int channel, byte[] payload) {
        Incomplete content = incomplete.get(channel);
        if (content == null
                || content.header != null
                || payload.length < 2
                || ByteBuffer.wrap(payload).getShort() != AMQImpl.Basic.INDEX) {
            throw unexpected("content header", channel);
        } else if (payload.length < BODY_SIZE_AT + Long.BYTES) {
            throw ReplyCode.SYNTAX_ERROR.because("malformed frame: a content header without a body size");
        }
        content.missing = ByteBuffer.wrap(payload).getLong(BODY_SIZE_AT);
        if (content.missing < 0) {
            throw ReplyCode.FRAME_ERROR.because("body size: " + Long.toUnsignedString(content.missing));
        } else if (content.missing > maxMessageSize - payload.length) {
            content.header = new byte[0];
            if (content.missing == 0) {
                forget(channel, content);
            }
            return new Command(channel, content.method, null, 0); // refused before its body arrives
        }
        keep(content, payload.length);
        content.header = payload;
        content.body = new ByteArrayOutputStream(0);
        return content.missing == 0 ? body(channel, new byte[0]) : null;
    }

    private @Nullable Command body(int channel, byte[] payload) {
        Incomplete content = incomplete.get(channel);
        if (content == null || content.header == null || payload.length > content.missing) {
            throw unexpected("content body", channel);
        }
        content.missing -= payload.length;
        ByteArrayOutputStream body = content.body;
        boolean isWhole = body != null && body.size() == 0 && content.missing == 0; // the usual case needs no copy
        if (body != null) {
            keep(content, payload.length);
            if (!isWhole) {
                body.writeBytes(payload);
            }
        }
        if (content.missing > 0) {
            return null;
        }
        forget(channel, content);
        return body == null
                ? null
                : new Command(
                        channel,
                        content.method,
                        new Command.Content(
                                FramePayloads.properties(content.header),
                                Payload.of(isWhole ? payload : body.toByteArray())),
                        content.size);
    }

    private void keep(Incomplete content, int bytes) {
        content.size += bytes;
        keptBytes += bytes;
        if (keptBytes > (long) INCOMPLETE_MESSAGES * maxMessageSize + maxFrameSize) {
            throw ReplyCode.RESOURCE_ERROR.because(
                    keptBytes + " bytes of incomplete messages (expected: fewer large messages at a time)");
        }
    }

    private void forget(int channel, Incomplete content) {
        incomplete.remove(channel);
        keptBytes -= content.size;
    }
}
