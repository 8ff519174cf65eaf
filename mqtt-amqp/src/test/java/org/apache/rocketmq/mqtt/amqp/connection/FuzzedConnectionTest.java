// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import static org.apache.rocketmq.mqtt.amqp.codec.Frames.body;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.frame;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.header;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.method;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.publish;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.publishMethod;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.startOk;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.AMQImpl.Basic;
import com.rabbitmq.client.impl.AMQImpl.Channel;
import com.rabbitmq.client.impl.AMQImpl.Connection;
import com.rabbitmq.client.impl.AMQImpl.Queue;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * No input of one connection causes an error in the log, leaves something behind or disturbs another connection. The
 * build runs the seeds. With {@code JAZZER_FUZZ=1} and {@code -Djazzer.hooks=true}, Jazzer searches for more.
 *
 * <p>An input is a list of steps: a kind, a channel, a payload and the byte that ends frames. The test adds the sizes, so
 * that most mutations pass the framing.
 */
final class FuzzedConnectionTest {
    // The kinds 1 to 3 are the types of frames.
    private static final int LOG_IN = 0;
    private static final int WAIT = 4;
    private static final int DEVICE = 5;
    private static final int STORE = 6;
    private static final int READ = 7;

    private static byte[] step(int kind, int argument) {
        return frame(kind, argument, new byte[0]);
    }

    private static byte[] steps(byte[]... frames) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] each : frames) {
            all.write(each[0]);
            all.write(each[2]);
            all.write(each, 7, each.length - 7);
        }
        return all.toByteArray();
    }

    static Stream<byte[]> seeds() {
        BasicProperties properties = new BasicProperties.Builder()
                .replyTo("q")
                .expiration("1000")
                .correlationId("7")
                .headers(Map.of("x-mqtt-retain", true, "a", List.of(1, Map.of("b", 2.0)), "mqtt5UserProperty", "[]"))
                .build();
        byte[] declare =
                method(1, new Queue.Declare(0, "q", false, true, false, false, false, Map.of("x-expires", 9_000)));
        byte[] bind = method(1, new Queue.Bind(0, "q", "amq.topic", "in.#", false, Map.of()));
        byte[] consume = method(1, new Basic.Consume(0, "q", "c", false, false, false, false, Map.of()));
        return Stream.of(
                steps(
                        startOk(),
                        method(0, new Connection.TuneOk(9, 4_096, 1)),
                        method(0, new Connection.Open("MQTT", "", false)),
                        method(1, new Channel.Open("")),
                        consume,
                        publishMethod(1),
                        header(1, 0, properties),
                        step(WAIT, 3)),
                steps(
                        step(LOG_IN, 0),
                        declare,
                        bind,
                        consume,
                        step(DEVICE, 0),
                        method(1, new Basic.Nack(1, true, true)),
                        step(READ, 0),
                        method(1, new Basic.Ack(2, false)),
                        method(1, new Basic.Cancel("c", false)),
                        method(1, new Queue.Unbind(0, "q", "amq.topic", "in.#", Map.of())),
                        method(0, WireClient.CLOSE)),
                steps(
                        step(LOG_IN, 0),
                        declare,
                        step(STORE, 0),
                        method(1, new Basic.Publish(0, "", "q", true, false)),
                        header(1, 1, properties),
                        body(1, "a"),
                        method(1, new Basic.Get(0, "q", false)),
                        step(STORE, 1),
                        method(1, new Basic.Reject(1, false)),
                        method(1, new Queue.Purge(0, "q", false)),
                        method(1, new Queue.Delete(0, "q", false, false, false))),
                steps(
                        step(LOG_IN, 0),
                        method(
                                1,
                                new AMQImpl.Exchange.Declare(
                                        0, "e", "topic", false, true, false, false, false, Map.of())),
                        method(1, new Basic.Publish(0, "e", "k", true, false)),
                        header(1, 0, properties),
                        method(1, new AMQImpl.Exchange.Delete(0, "e", false, false)),
                        method(1, new Channel.Close(200, "", 0, 0))));
    }

    @MethodSource("seeds")
    @FuzzTest
    void survivesAnySteps(byte[] data) {
        try (WireGateway gateway = new WireGateway(s -> s.maxUnansweredPublishes = 2)) {
            WireClient other = gateway.connect();
            WireClient client = gateway.greeted();
            int start = 0;
            for (int end = 2; end < data.length; end++) {
                if (data[end] == (byte) AMQP.FRAME_END && end >= start + 2) {
                    play(
                            gateway,
                            client,
                            data[start] & 15,
                            data[start + 1] & 3,
                            Arrays.copyOfRange(data, start + 2, end));
                    start = end + 1;
                }
            }
            gateway.fakes.appends.open();

            assertThat(client.received().stream()
                            .dropWhile(each -> !each.startsWith("connection.close "))
                            .skip(1))
                    .isSubsetOf("connection.close-ok", "heartbeat");
            other.send(publish(1, "a")).expect("basic.ack 1");
        }
    }

    private static void play(WireGateway gateway, WireClient client, int kind, int number, byte[] payload) {
        switch (kind) {
            case LOG_IN ->
                client.send(
                        startOk(),
                        method(0, WireClient.TUNE_OK),
                        method(0, WireClient.OPEN),
                        method(1, new Channel.Open("")));
            case AMQP.FRAME_METHOD, AMQP.FRAME_HEADER, AMQP.FRAME_BODY -> client.send(frame(kind, number, payload));
            case WAIT -> gateway.passSeconds(number);
            case DEVICE -> gateway.store("a");
            case STORE -> {
                if (number == 0) {
                    gateway.fakes.appends.shut();
                } else if (gateway.fakes.appends.size() > 0 && number > 1) {
                    gateway.fakes.appends.fail(0);
                } else {
                    gateway.fakes.appends.open();
                }
            }
            case READ -> client.setReading(number > 0);
            default -> client.send(payload);
        }
    }
}
