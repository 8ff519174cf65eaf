// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.micro;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.codec.PublishFrame;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** Messages and names as other programs see them. */
@SuppressWarnings("NullAway.Init") // JMH sets the parameters, and @Setup the other fields
public final class FormatBenchmarks {
    private FormatBenchmarks() {}

    /** The name of the light queue of a topic filter. */
    public static class LmqNamesBenchmark extends MicroBenchmark {
        /** How the name is made from the filter. */
        @Param({"plain", "escaped", "hashed"})
        public String form;

        private final TopicFilter[] filters = new TopicFilter[INPUTS];
        private int next;

        @Setup
        public void fill() {
            String end = Map.of("plain", "state", "escaped", "état", "hashed", "state/".repeat(40) + "end")
                    .get(form);
            for (int i = 0; i < INPUTS; i++) {
                filters[i] = new TopicFilter("fleet/region7/dev" + (100_000 + i) + "/motor/" + end);
            }
        }

        @Benchmark
        public QueueName name() {
            return LmqNames.of(filters[++next & (INPUTS - 1)]);
        }
    }

    /** An MQTT message as a RocketMQ message in one light queue, and back, without the remoting command. */
    public static class MessageCodecBenchmark extends MicroBenchmark {
        private static final String QUEUE =
                LmqNames.of(new TopicFilter(TOPIC.value())).value();

        @Param({"256", "65536"})
        public int payload;

        private Message message;
        private byte[] pulled;

        @Setup
        public void store() throws Exception {
            message = message(payload, Qos.AT_LEAST_ONCE);
            MessageExt stored = new MessageExt();
            stored.setTopic("fleet");
            stored.setBornHost(new InetSocketAddress("127.0.0.1", 1));
            stored.setStoreHost(new InetSocketAddress("127.0.0.1", 2));
            stored.setBody(message.payload().bytes());
            MessageAccessor.setProperties(stored, MessageDecoder.string2messageProperties(encode()));
            pulled = MessageDecoder.encode(stored, false);
            require(message.toString().equals(String.valueOf(decode())), message.toString());
        }

        /** To the text of the properties, as a send request has it. */
        @Benchmark
        public String encode() {
            Map<String, String> properties = MessageCodec.encode(message, MessageClientIDSetter.createUniqID())
                    .properties();
            properties.put(MessageProperties.DISPATCH_LIST, QUEUE);
            return MessageDecoder.messageProperties2String(properties);
        }

        /** From the bytes of the answer to a pull. */
        @Benchmark
        public @Nullable Message decode() {
            return MessageCodec.decode(MessageDecoder.decodesBatch(ByteBuffer.wrap(pulled), true, true, true)
                    .get(0));
        }
    }

    /** A PUBLISH to its only receiver, and to one more of many. Each buffer is released, as after a write. */
    public static class PublishFrameBenchmark extends MicroBenchmark {
        private static final ByteBufAllocator ALLOCATOR = PooledByteBufAllocator.DEFAULT;

        @Param({"256", "65536"})
        public int payload;

        @Param
        public Qos qos;

        private Message message;
        private PublishFrame frame;
        private int lastId;

        @Setup
        public void open() {
            message = message(payload, qos);
            frame = PublishFrame.of(message, qos, ALLOCATOR);
        }

        @TearDown
        public void close() {
            frame.release();
        }

        @Benchmark
        public boolean encode() {
            return PublishFrame.of(message, qos, ALLOCATOR).give(packetId()).release();
        }

        @Benchmark
        public boolean share() {
            int packetId = packetId();
            return (packetId == 0 ? frame.share() : frame.share(packetId, ALLOCATOR)).release();
        }

        private int packetId() {
            return qos == Qos.AT_MOST_ONCE ? 0 : (++lastId & 0x7FFF) + 1;
        }
    }

    /** What the load program spends on each message to recognize it. */
    public static class StampBenchmark extends MicroBenchmark {
        private final ByteBuf payload = Unpooled.directBuffer(Stamp.BYTES);
        private final Stamp stamp = new Stamp(1, 2, 3, 4);

        @Benchmark
        public Stamp writeAndRead() {
            payload.clear();
            stamp.write(payload);
            return Stamp.read(payload);
        }
    }
}
