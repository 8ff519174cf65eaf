// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exchanges in a cluster of two gateways, which has been upgraded from the format of release 2.2.0. */
@SuppressWarnings("NullAway.Init") // upgrade sets the fields
final class AmqpClusterTest {
    private static final Deque<AutoCloseable> OPEN = new ArrayDeque<>();
    private static final String OLD = GatewayUnderTest.fresh();
    private static GatewayUnderTest one;
    private static GatewayUnderTest other;

    private final String name = GatewayUnderTest.fresh();
    private final List<String> returned = Collections.synchronizedList(new ArrayList<>());

    @BeforeAll
    static void upgrade(@TempDir Path folder) throws Exception {
        MetaGroup metadata = MetaGroup.start(folder, 1, Map.of());
        OPEN.push(metadata);
        try (GatewayUnderTest before = start(metadata, "6")) {
            Channel channel = open(before);
            channel.exchangeDeclare(OLD, "topic", true);
            channel.queueDeclare(OLD, true, false, false, null);
            channel.queueBind(OLD, OLD, "a.*");
            channel.queueBind(OLD, OLD, "removed");
            channel.queueBind(OLD, "amq.topic", OLD + ".*");
            send(channel, OLD, "removed");
            channel.queueUnbind(OLD, OLD, "removed");
            send(channel, OLD, "a.before");

            while (OPEN.size() > 1) {
                OPEN.pop().close();
            }
        }
        one = start(metadata, "none");
        OPEN.push(one);
        other = start(metadata, "none");
        OPEN.push(other);
    }

    @AfterAll
    static void stop() throws Exception {
        while (!OPEN.isEmpty()) {
            OPEN.pop().close();
        }
    }

    private static GatewayUnderTest start(MetaGroup metadata, String compatibleWith) {
        Map<String, String> keys = new HashMap<>(metadata.keys());
        keys.putAll(Map.of("MQTT_AMQP_PORT", "0", "MQTT_COMPATIBLE_WITH", compatibleWith));
        return GatewayUnderTest.beside(RocketMqUnderTest.nameServer(), keys);
    }

    private static Channel open(GatewayUnderTest gateway) throws Exception {
        ConnectionFactory factory = gateway.amqp();
        factory.setChannelRpcTimeout(AmqpFixture.PATIENCE_SECONDS * 1_000);
        Channel channel = factory.newConnection().createChannel();
        OPEN.push(channel.getConnection()::abort);
        channel.confirmSelect();
        return channel;
    }

    private Channel publisher() throws Exception {
        Channel channel = open(other);
        channel.addReturnListener(message -> returned.add(new String(message.getBody(), UTF_8)));
        return channel;
    }

    private static void send(Channel channel, String exchange, String key) throws Exception {
        send(channel, exchange, key, key);
    }

    private static void send(Channel channel, String exchange, String key, String body) throws Exception {
        channel.basicPublish(exchange, key, true, null, body.getBytes(UTF_8));
        channel.waitForConfirmsOrDie(AmqpFixture.PATIENCE_SECONDS * 1_000L);
    }

    /** Takes the messages before a last one, which comes the same way from the other gateway. */
    private static List<String> drain(Channel consumer, Channel publisher, String queue) throws Exception {
        send(publisher, "", queue, "last");
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        String tag = consumer.basicConsume(
                queue, true, (any, got) -> received.add(new String(got.getBody(), UTF_8)), any -> {});
        List<String> bodies = new ArrayList<>();
        for (String next = AmqpFixture.next(received); !next.equals("last"); next = AmqpFixture.next(received)) {
            bodies.add(next);
        }
        consumer.basicCancel(tag);
        return bodies;
    }

    @Test
    void earlierExchangesAndBindingsKeepWorkingAndTakeLinks() throws Exception {
        Channel channel = open(one);
        Channel publisher = publisher();
        channel.exchangeDeclare(OLD, "topic", true);
        send(publisher, OLD, "a.after");
        send(publisher, "amq.topic", OLD + ".1");
        channel.exchangeDeclare(name, "fanout");
        channel.exchangeBind(OLD, name, "");
        send(publisher, name, "a.linked");
        send(publisher, name, "b");
        channel.queueUnbind(OLD, "amq.topic", OLD + ".*");
        send(publisher, "amq.topic", OLD + ".2");

        assertThat(drain(channel, publisher, OLD))
                .containsExactly("removed", "a.before", "a.after", OLD + ".1", "a.linked");
        assertThat(returned).containsExactly("b");
    }

    @Test
    void theOtherGatewayFollowsEachChangeAtOnce() throws Exception {
        Channel channel = open(one);
        Channel publisher = publisher();
        channel.exchangeDeclare(name, "direct", false, false, Map.of("alternate-exchange", name + "rest"));
        channel.exchangeDeclare(name + "rest", "fanout");
        channel.exchangeDeclare(name + "linked", "fanout");
        String queue = channel.queueDeclare().getQueue();
        String rest = channel.queueDeclare().getQueue();
        channel.queueBind(queue, name + "linked", "");

        for (int i = 0; i < 3; i++) {
            send(publisher, name, "k", "returned");
            channel.queueBind(rest, name + "rest", "");
            channel.queueBind(queue, name, "k");
            send(publisher, name, "k", "bound");
            channel.queueUnbind(queue, name, "k");
            send(publisher, name, "k", "unbound");
            channel.exchangeBind(name + "linked", name, "k");
            send(publisher, name, "k", "linked");
            channel.exchangeUnbind(name + "linked", name, "k");
            send(publisher, name, "k", "unlinked");
            channel.queueUnbind(rest, name + "rest", "");
        }

        assertThat(drain(channel, publisher, queue))
                .containsExactly("bound", "linked", "bound", "linked", "bound", "linked");
        assertThat(drain(channel, publisher, rest))
                .containsExactly("unbound", "unlinked", "unbound", "unlinked", "unbound", "unlinked");
        assertThat(returned).containsExactly("returned", "returned", "returned");
    }

    @Test
    void changesAtTheSameTimeAllTakeEffect() throws Exception {
        Channel channel = open(one);
        channel.queueDeclare(name, true, false, false, null);
        List<String> sources = IntStream.range(0, 4).mapToObj(i -> name + i).toList();
        List<Callable<Object>> changes = new ArrayList<>();
        for (String source : sources) {
            Channel ofLink = open(changes.size() % 4 == 0 ? one : other);
            Channel ofQueue = open(changes.size() % 4 == 0 ? other : one);
            channel.exchangeDeclare(source, "fanout");
            channel.exchangeDeclare(source + "next", "fanout");
            changes.add(() -> ofLink.exchangeBind(source + "next", source, ""));
            changes.add(() -> ofQueue.queueBind(name, source + "next", ""));
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        OPEN.push(threads::shutdownNow);
        for (Future<Object> each : threads.invokeAll(changes)) {
            assertThat(each.get()).isNotNull();
        }

        Channel publisher = publisher();
        for (String source : sources) {
            send(publisher, source, source);
        }
        assertThat(drain(channel, publisher, name)).isEqualTo(sources);
    }
}
