// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultSaslConfig;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.GetResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How exchanges route messages. */
final class AmqpExchangesTest extends AmqpFixture {
    private final List<String> returned = Collections.synchronizedList(new ArrayList<>());

    private String exchange(String name, String type) throws IOException {
        channel.exchangeDeclare(first + name, type);
        return first + name;
    }

    private String withAlternate(String name, String alternate) throws IOException {
        channel.exchangeDeclare(first + name, "direct", false, false, Map.of("alternate-exchange", alternate));
        return first + name;
    }

    private String bound(String exchange, String key) throws IOException {
        return bound(exchange, key, Map.of());
    }

    private String bound(String exchange, String key, Map<String, Object> arguments) throws IOException {
        String queue = channel.queueDeclare().getQueue();
        channel.queueBind(queue, exchange, key, arguments);
        return queue;
    }

    /** The body of each message is its key. */
    private void send(String exchange, String... keys) throws Exception {
        for (String key : keys) {
            send(exchange, key, Map.of());
        }
    }

    private void send(String exchange, String key, Map<String, Object> headers) throws Exception {
        channel.clearReturnListeners();
        channel.addReturnListener(message -> returned.add(message.getRoutingKey()));
        channel.basicPublish(exchange, key, true, properties().headers(headers).build(), key.getBytes(UTF_8));
        channel.waitForConfirmsOrDie(PATIENCE_SECONDS * 1_000L);
    }

    private static ConnectionFactory unrestricted() throws Exception {
        ConnectionFactory factory = factory();
        factory.setHost("localhost");
        factory.setPort(gateway.address("amqps").getPort());
        factory.useSslProtocol(authority.trusting(authority.client("other")));
        factory.setSaslConfig(DefaultSaslConfig.EXTERNAL);
        return factory;
    }

    @Test
    void aFanoutExchangeIgnoresKeysUntilItsLastBindingEnds() throws Exception {
        String fanout = exchange("f", "fanout");
        String one = bound(fanout, "a");
        String other = bound(fanout, "");
        channel.queueBind(one, fanout, "b");
        send(fanout, "", "x.y");
        channel.queueUnbind(one, fanout, "a");
        assertThat(drain(other)).containsExactly("", "x.y");
        channel.queueDelete(other);
        send(fanout, "kept");
        channel.queueUnbind(one, fanout, "b");
        send(fanout, "returned");

        assertThat(drain(one)).containsExactly("", "x.y", "kept");
        assertThat(returned).containsExactly("returned");
    }

    @Test
    void aHeadersExchangeComparesValuesWithTheirTypes() throws Exception {
        String headers = exchange("h", "headers");
        Map<String, Object> present = new HashMap<>(Map.of("x-match", "any", "x-tag", "ignored"));
        present.put("list", null);
        String all = bound(headers, "", Map.of("n", 1, "unit", "K"));
        String any = bound(headers, "", present);
        String withX = bound(headers, "", Map.of("x-match", "all-with-x", "x-tag", "t"));

        send(headers, "long", Map.of("n", 1L, "unit", "K"));
        send(headers, "text", Map.of("n", "1", "unit", "K"));
        send(headers, "list", Map.of("list", List.of(1), "x-tag", "t"));
        send(headers, "tag", Map.of("x-tag", "ignored"));

        assertThat(drain(all)).containsExactly("long");
        assertThat(drain(any)).containsExactly("list");
        assertThat(drain(withX)).containsExactly("list");
        assertThat(returned).containsExactly("text", "tag");
        assertRefused(406, () -> bound("amq.match", "", Map.of("x-match", "some")));
    }

    @Test
    void builtInExchangesReturnMessagesAsSoonAsTheirBindingsEnd() throws Exception {
        String queue = bound("amq.direct", first);
        send("amq.direct", first);
        channel.queueUnbind(queue, "amq.direct", first);
        send("amq.direct", first);
        assertThat(drain(queue)).containsExactly(first);
        channel.queueDelete(queue);
        send("", queue);

        assertThat(returned).containsExactly(first, queue);
    }

    @Test
    void aHashMatchesInAnyPlace() throws Exception {
        String topic = exchange("t", "topic");
        String queue = bound(topic, "a.#.z.*");
        send(topic, "a.z.1", "a.b.z.z.1", "a.b.z");

        assertThat(drain(queue)).containsExactly("a.z.1", "a.b.z.z.1");
        assertThat(returned).containsExactly("a.b.z");
    }

    @Test
    void aQueueBehindADiamondAndACycleGetsOneCopyWithItsOrigin() throws Exception {
        String top = exchange("top", "topic");
        String left = exchange("left", "fanout");
        String right = exchange("right", "direct");
        channel.exchangeDeclare(first, "fanout", false, false, true, null);
        String queue = bound(first, "");
        channel.exchangeBind(left, top, "a.*");
        channel.exchangeBind(right, top, "#");
        channel.exchangeBind(first, left, "");
        channel.exchangeBind(first, right, "a.b");
        channel.exchangeBind(first, right, "c");
        channel.exchangeBind(top, first, "");
        String later = bound(left, "");

        send(top, "a.b", "c", "d");
        channel.exchangeUnbind(first, right, "c");
        send(top, "c");

        GetResponse got = channel.basicGet(queue, true);
        assertThat(got.getEnvelope().getExchange()).isEqualTo(top);
        assertThat(got.getEnvelope().getRoutingKey()).isEqualTo("a.b");
        assertThat(drain(queue)).containsExactly("c");
        assertThat(drain(later)).containsExactly("a.b");
        assertThat(returned).containsExactly("d", "c");
        assertRefused(403, () -> send(first, "internal"));
    }

    @Test
    void anAlternateExchangeGetsWhatNoBindingTakes() throws Exception {
        String main = withAlternate("main", first + "spare");
        String queue = bound(main, "a");
        send(main, "early");
        String spare = withAlternate("spare", main);
        String rest = bound(spare, "a");
        channel.queueBind(rest, spare, "b");

        send(main, "a", "b", "cycle");
        channel.queueUnbind(queue, main, "a");
        send(main, "a");

        assertThat(drain(queue)).containsExactly("a");
        assertThat(drain(rest)).containsExactly("b", "a");
        assertThat(returned).containsExactly("early", "cycle");
        assertRefused(406, () -> channel.exchangeDeclare(main, "direct"));
        assertRefused(406, () -> channel.exchangeBind(main, "amq.topic", first));
        assertRefused(406, () -> channel.exchangeBind("amq.topic", main, first));
    }

    @Test
    void autoDeleteExchangesEndOneAfterAnother() throws Exception {
        channel.exchangeDeclare(first + "a", "fanout", false, true, null);
        channel.exchangeDeclare(first + "b", "fanout", false, true, null);
        channel.exchangeBind(first + "b", first + "a", "");
        channel.queueDelete(bound(first + "b", ""));

        assertRefused(404, () -> channel.exchangeDeclarePassive(first + "a"));
        assertRefused(404, () -> channel.exchangeDeclarePassive(first + "b"));
    }

    @Test
    void aDeletedExchangeLosesItsLinks() throws Exception {
        String source = exchange("s", "fanout");
        String middle = exchange("m", "fanout");
        String queue = bound(exchange("d", "fanout"), "");
        channel.exchangeBind(middle, source, "");
        channel.exchangeBind(first + "d", middle, "");
        send(source, "kept");
        channel.exchangeDelete(middle);
        exchange("m", "fanout");
        send(source, "returned");

        assertThat(drain(queue)).containsExactly("kept");
        assertThat(returned).containsExactly("returned");
    }

    @Test
    void messagesOfDevicesPassThroughExchanges() throws Exception {
        String headers = exchange("h", "headers");
        channel.exchangeBind(headers, "amq.topic", first + ".#.state");
        BlockingQueue<Delivery> received = consume(bound(headers, "", Map.of("clientId", deviceId)), Map.of());

        publish("amq.topic", first + ".1.state", properties(), "of a service");
        device.publish(first + "/1/other", "other");
        device.publish(first + "/fw/1.2/state", "1");

        Delivery delivery = next(received);
        assertThat(delivery.getBody()).containsExactly('1');
        assertThat(delivery.getEnvelope().getExchange()).isEqualTo("amq.topic");
    }

    @Test
    void dotsInTopicsSeparateWords() throws Exception {
        BlockingQueue<Delivery> sparkplug = subscribe(first + "v1.0.*.NDATA.#");
        BlockingQueue<Delivery> files = subscribe(first + ".*.txt");

        device.publish(first + "v1.0/plant/NDATA/node", "1");
        device.publish(first + "/a.b.txt", "two words");
        device.publish(first + "/log.txt", "2");

        assertThat(next(sparkplug).getEnvelope().getRoutingKey()).isEqualTo(first + "v1.0/plant/NDATA/node");
        assertThat(next(files).getBody()).containsExactly('2');
    }

    @Test
    void keysOfTheTopicExchangeMayHaveAnyCharacters() throws Exception {
        channel = open(unrestricted());
        List<String> keys = Stream.of(".km/h", ".a+b", ".#", ".\n", ".100%", ".")
                .map(first::concat)
                .toList();
        BlockingQueue<Delivery> received = subscribe(first + ".*");
        String empty = bound("amq.topic", "");
        String plus = bound("amq.topic", first + ".a+b");
        send("amq.topic", keys.toArray(String[]::new));
        send("amq.topic", "");

        for (String key : keys) {
            assertThat(next(received).getEnvelope().getRoutingKey()).isEqualTo(key);
        }
        assertThat(channel.basicGet(empty, true).getEnvelope().getRoutingKey()).isEmpty();
        assertThat(drain(plus)).containsExactly(first + ".a+b");
    }

    @Test
    void furtherKeysGiveEachQueueOneCopy() throws Exception {
        String topic = exchange("t", "topic");
        String all = bound(topic, "*");
        String hidden = bound(topic, "c");
        String named = channel.queueDeclare().getQueue();

        send(topic, "a", Map.of("CC", List.of("b"), "BCC", List.of("c")));
        send("", first, Map.of("CC", List.of(named)));

        assertThat(drain(all)).containsExactly("a");
        GetResponse got = channel.basicGet(hidden, true);
        assertThat(got.getEnvelope().getRoutingKey()).isEqualTo("a");
        assertThat(got.getProps().getHeaders()).containsOnlyKeys("CC");
        assertThat(drain(named)).containsExactly(first);
        assertThat(returned).isEmpty();
        assertRefused(406, () -> send(topic, "a", Map.of("CC", 1)));
    }

    @Test
    void linksGiveNoRights() throws Exception {
        String open = exchange("o", "topic");
        String guarded = "guarded";
        Channel other = open(unrestricted());
        other.exchangeDeclare(guarded, "topic");
        other.exchangeDeclare(first, "fanout");
        other.exchangeBind(first, "amq.topic", "closed.#");

        assertRefused(403, () -> channel.exchangeBind(open, "amq.topic", "closed.#"));
        assertRefused(403, () -> channel.exchangeBind(open, guarded, "#"));
        assertRefused(403, () -> channel.exchangeBind(guarded, open, "#"));
        assertRefused(403, () -> withAlternate("a", guarded));
        assertRefused(403, () -> bound(first, ""));

        other.exchangeBind(guarded, open, "#");
        send(open, "public");
        assertRefused(403, () -> send(open, "closed.a"));

        String behind = other.queueDeclare().getQueue();
        other.queueBind(behind, guarded, "*." + first);
        BlockingQueue<String> keys = new LinkedBlockingQueue<>();
        other.basicConsume(
                behind, true, (tag, dead) -> keys.add(dead.getEnvelope().getRoutingKey()), tag -> {});
        channel.queueDeclare(first, false, true, false, Map.of("x-dead-letter-exchange", open, "x-max-length", 0));
        channel.queueBind(first, exchange("f", "fanout"), "");
        send(first + "f", "closed." + first, "public." + first);
        assertThat(next(keys)).isEqualTo("public." + first);
    }

    @Test
    void bindingAgainWithFewerRightsTakesNoTopicsAway() throws Exception {
        String pattern = "plant.7." + first;
        Channel other = open(unrestricted());
        other.queueDeclare(first, true, false, false, null);
        other.queueBind(first, "amq.topic", pattern);

        channel.queueBind(first, "amq.topic", pattern);
        other.basicPublish("amq.topic", "plant.7/" + first, null, new byte[1]);
        other.waitForConfirmsOrDie(PATIENCE_SECONDS * 1_000L);

        assertThat(other.basicGet(first, true)).isNotNull();
    }

    @Test
    void deadLettersGiveNoRights() throws Exception {
        String dead = channel.queueDeclare().getQueue();
        BlockingQueue<String> bodies = new LinkedBlockingQueue<>();
        channel.basicConsume(dead, true, (tag, letter) -> bodies.add(new String(letter.getBody(), UTF_8)), tag -> {});
        channel.queueDeclare(
                first,
                true,
                false,
                false,
                Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", dead, "x-max-length", 0));
        Channel other = open(unrestricted());
        other.queueBind(first, "amq.topic", "plant.7." + first);

        for (String topic : List.of("plant.7/" + first, "plant/7." + first)) {
            other.basicPublish("amq.topic", topic, null, topic.getBytes(UTF_8));
        }

        assertThat(next(bodies)).isEqualTo("plant/7." + first);
    }

    @Test
    void dotsGiveNoRights() throws Exception {
        String pattern = "plant.7." + first;
        String own = bound("amq.topic", pattern);
        Channel other = open(unrestricted());
        other.queueDeclare(first, true, false, false, null);
        other.queueBind(first, "amq.topic", pattern);

        for (String topic : List.of("plant.7/" + first, "plant/7." + first)) {
            other.basicPublish("amq.topic", topic, null, topic.getBytes(UTF_8));
        }
        other.waitForConfirmsOrDie(PATIENCE_SECONDS * 1_000L);

        assertThat(channel.messageCount(own)).isOne();
        assertThat(drain(own)).containsExactly("plant/7." + first);
        assertThat(drain(first)).containsExactly("plant/7." + first);
    }
}
