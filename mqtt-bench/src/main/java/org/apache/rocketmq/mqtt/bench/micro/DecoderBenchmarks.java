// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.micro;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.util.ReferenceCountUtil;
import java.util.Objects;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.codec.Dialect;
import org.apache.rocketmq.mqtt.cs.codec.IncompletePackets;
import org.apache.rocketmq.mqtt.cs.codec.Packet;
import org.apache.rocketmq.mqtt.cs.codec.PacketDecoder;
import org.apache.rocketmq.mqtt.cs.codec.PacketProperties;
import org.apache.rocketmq.mqtt.cs.codec.PublishFrame;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** The gateway's decoder and the one of Netty, with one read that holds whole packets. */
@SuppressWarnings("NullAway.Init") // JMH sets the parameters, and @Setup the other fields
public final class DecoderBenchmarks {
    private static final int MOST_BYTES = 1 << 20;

    private DecoderBenchmarks() {}

    /** Decodes the same read with each decoder. */
    public abstract static class AnyDecoderBenchmark extends MicroBenchmark {
        private final Pipeline own = new Pipeline();
        private final Pipeline netty = new Pipeline();
        private final Pipeline nettyToValue = new Pipeline();
        private ByteBuf read;
        private int expected;

        void open(ByteBuf wholePackets, int count) {
            read = wholePackets;
            expected = count;
            IncompletePackets incomplete = IncompletePackets.ofOneLoop(1, MOST_BYTES);
            own.channel.pipeline().addFirst(new PacketDecoder(Host.system(), own.channel, MOST_BYTES, incomplete));
            own.decode(connect());
            netty.channel.pipeline().addFirst(new MqttDecoder(MOST_BYTES));
            nettyToValue.channel.pipeline().addFirst(new MqttDecoder(MOST_BYTES), new ToValue());
            String value = String.valueOf(own());
            require(value.equals(String.valueOf(nettyToValue())), value);
        }

        static ByteBuf connect() {
            Connect connect = new Connect("dev012345", "devices", "q83vEjRWeJCrze8SNFZ4kKvN7xI=", 60, true, null);
            return PooledByteBufAllocator.DEFAULT.directBuffer().writeBytes(connect.bytes());
        }

        @TearDown
        public void close() {
            read.release();
        }

        @Benchmark
        public Object own() {
            return decode(own);
        }

        @Benchmark
        public Object netty() {
            return decode(netty);
        }

        /** And then to the same value that the gateway's decoder gives. */
        @Benchmark
        public Object nettyToValue() {
            return decode(nettyToValue);
        }

        private Object decode(Pipeline pipeline) {
            int before = pipeline.packets;
            pipeline.decode(read.readerIndex(0).retain());
            require(pipeline.packets == before + expected, expected + " packets");
            return Objects.requireNonNull(pipeline.last);
        }
    }

    /** PUBLISH packets. */
    public static class DecoderBenchmark extends AnyDecoderBenchmark {
        @Param({"256", "65536"})
        public int payload;

        @Param({"1", "16"})
        public int packets;

        /** 0 or 1; mixed: by turns, 1 last. */
        @Param("1")
        public String qos;

        @Setup
        public void open() {
            ByteBuf read = PooledByteBufAllocator.DEFAULT.directBuffer();
            for (int i = 1; i <= packets; i++) {
                Qos level = Qos.of(qos.equals("mixed") ? (packets - i + 1) % 2 : Integer.parseInt(qos));
                ByteBuf frame = PublishFrame.of(message(payload, level), level, PooledByteBufAllocator.DEFAULT)
                        .give(level == Qos.AT_MOST_ONCE ? 0 : i);
                read.writeBytes(frame);
                frame.release();
            }
            open(read, packets);
        }
    }

    /** One CONNECT with user name and password. */
    public static class ConnectDecoderBenchmark extends AnyDecoderBenchmark {
        @Setup
        public void open() {
            open(connect(), 1);
        }
    }

    /** A channel that counts packets. The decoder is before this handler. */
    private static final class Pipeline extends ChannelInboundHandlerAdapter {
        private final EmbeddedChannel channel = new EmbeddedChannel(this);
        private int packets;
        private @Nullable Object last;

        void decode(ByteBuf read) {
            channel.pipeline().fireChannelRead(read);
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            packets++;
            last = message;
            ReferenceCountUtil.release(message);
        }
    }

    /** Makes the gateway's packets from those of Netty: the topic is checked, and the payload is copied. */
    private static final class ToValue extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            if (message instanceof MqttPublishMessage publish) {
                Packet value = new Packet.Publish(
                        new TopicName(publish.variableHeader().topicName()),
                        Payload.of(ByteBufUtil.getBytes(publish.payload())),
                        Qos.of(publish.fixedHeader().qosLevel().value()),
                        publish.fixedHeader().isDup(),
                        publish.fixedHeader().isRetain(),
                        Math.max(0, publish.variableHeader().packetId()),
                        PublishProperties.NONE);
                publish.release();
                ctx.fireChannelRead(value);
            } else if (message instanceof MqttConnectMessage connect) {
                Packet.Login login = new Packet.Login(
                        connect.payload().userName(),
                        Payload.of(connect.payload().passwordInBytes()));
                ctx.fireChannelRead(new Packet.Connect(
                        Dialect.V3_1_1,
                        connect.payload().clientIdentifier(),
                        connect.variableHeader().isCleanSession(),
                        connect.variableHeader().keepAliveTimeSeconds(),
                        null,
                        login,
                        PacketProperties.NONE));
            }
        }
    }
}
