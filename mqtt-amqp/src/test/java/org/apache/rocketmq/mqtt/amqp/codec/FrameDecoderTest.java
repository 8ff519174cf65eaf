// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.body;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.greeting;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.header;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.heartbeat;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.method;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.publish;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.publishMethod;
import static org.apache.rocketmq.mqtt.cs.Bytes.joined;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.rabbitmq.client.impl.AMQImpl.Basic;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.cs.codec.IncompletePackets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The build runs the seeds of the fuzz test. With {@code JAZZER_FUZZ=1} and {@code -Djazzer.hooks=true}, Jazzer searches. */
final class FrameDecoderTest {
    private static final int MAX_SIZE = 4_096;

    private long mostMemory;

    /** Describes what the decoder emits when it gets so many bytes with each read. */
    private List<String> read(int step, byte[]... frames) {
        UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false, true);
        EmbeddedChannel socket = new EmbeddedChannel();
        socket.config().setAllocator(allocator);
        FrameDecoder decoder = new FrameDecoder(socket, MAX_SIZE, IncompletePackets.ofOneLoop(1, MAX_SIZE));
        decoder.tune(MAX_SIZE, 2_047);
        socket.pipeline().addLast(decoder);
        byte[] data = joined(greeting(), joined(frames));
        for (int at = 0; at < data.length; at += step) {
            socket.writeInbound(allocator.heapBuffer().writeBytes(data, at, Math.min(step, data.length - at)));
            mostMemory = Math.max(mostMemory, allocator.metric().usedHeapMemory() + decoder.keptBytes());
        }
        socket.finish();
        assertThat(allocator.metric().usedHeapMemory()).isZero();
        assertThat(socket.<Object>readInbound()).isEqualTo(FrameDecoder.Greeting.AMQP_0_9_1);
        return socket.inboundMessages().stream().map(FrameDecoderTest::describe).toList();
    }

    private static String describe(Object decoded) {
        if (decoded instanceof Command command) {
            return command.channel() + " " + command.method().protocolMethodName()
                    + (command.content() == null
                            ? ""
                            : " [" + new String(command.content().body().bytes(), UTF_8) + "]");
        }
        return "error " + ((AmqpException) decoded).code.number;
    }

    private static byte[] interleaved() {
        return joined(
                publishMethod(1),
                publishMethod(2),
                header(2, 2),
                header(1, 4),
                body(1, "ab"),
                heartbeat(),
                method(3, new Basic.Ack(1, false)),
                body(2, "xy"),
                body(1, ""),
                body(1, "cd"),
                Frames.withHeaders(Frames.nested('F', 30)));
    }

    private static byte[] repeated(int times, IntFunction<byte[]> frames) {
        return joined(IntStream.rangeClosed(1, times).mapToObj(frames).toArray(byte[][]::new));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 8, 9, 1_000})
    void joinsTheInterleavedContentOfChannels(int step) {
        assertThat(read(step, interleaved()))
                .containsExactly("3 basic.ack", "2 basic.publish [xy]", "1 basic.publish [abcd]", "1 basic.publish []");
    }

    @Test
    void skipsAMessageThatIsOneByteTooLarge() {
        String largest = "x".repeat(MAX_SIZE - 14); // the size of a header without properties

        assertThat(read(100, publish(1, largest + "x"), publish(1, largest)))
                .containsExactly("1 basic.publish", "1 basic.publish [" + largest + "]");
    }

    @Test
    void keepsNothingOfAHugeBody() {
        assertThat(read(
                        1_000,
                        publishMethod(1),
                        header(1, Long.MAX_VALUE),
                        repeated(100, i -> body(1, "x".repeat(MAX_SIZE)))))
                .containsExactly("1 basic.publish");
        assertThat(mostMemory).isLessThan(5L * MAX_SIZE);
    }

    @Test
    void needsLittleMemoryIfNoReadEndsWithAFrame() {
        byte[] oddSize = method(1, new Basic.Ack(1, false));

        assertThat(read(800, oddSize, repeated(20_000, i -> heartbeat()))).containsExactly("1 basic.ack");
        assertThat(mostMemory).isLessThan(MAX_SIZE);
    }

    @Test
    void limitsTheIncompleteContentOfAllChannels() {
        assertThat(read(
                        1_000,
                        repeated(6, i -> joined(publishMethod(i), header(i, 4_001), body(i, "x".repeat(4_000))))))
                .containsExactly("error 506");
        assertThat(read(1_000, repeated(2_000, Frames::publishMethod))).containsExactly("error 506");
    }

    @Test
    void doesNotCountCompleteMessagesOrAnnouncedBytes() {
        assertThat(read(
                        1_000,
                        repeated(2_000, i -> publish(1, "a")),
                        repeated(100, i -> joined(publishMethod(i), header(i, 4_000)))))
                .hasSize(2_000)
                .containsOnly("1 basic.publish [a]");
    }

    static Stream<byte[]> seeds() {
        return Stream.concat(
                Stream.of(interleaved()),
                Stream.of(BadInput.values()).map(BadInput::bytes).filter(bytes -> bytes.length < MAX_SIZE));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fragmentationDoesNotMatter(byte[] data) {
        List<String> whole = read(data.length + 8, data);

        assertThat(read(1, data)).isEqualTo(whole);
        assertThat(read(7, data)).isEqualTo(whole);
        assertThat(whole.subList(0, Math.max(0, whole.size() - 1))).noneMatch(each -> each.startsWith("error"));
    }
}
