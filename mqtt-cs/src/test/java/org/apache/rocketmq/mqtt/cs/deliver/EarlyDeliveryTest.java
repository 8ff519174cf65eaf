// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.apache.rocketmq.mqtt.cs.Bytes.pubAck;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubComp;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRec;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.common.port.InMemoryQueue;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A subscriber gets messages from memory and from the broker, while publishers change gateways, announcements are late
 * or lost, the subscriber is slow or connects again, and the broker loses its queue. Each seed is a sequence of random
 * steps.
 */
@SuppressWarnings("NullAway.Init") // each test begins with them
final class EarlyDeliveryTest {

    private static final int STEPS = 20_000;

    /** The topic of a service that writes to the broker itself. Its messages are announced late, or not at all. */
    private static final int EXTERNAL = 3;

    private static final Pattern PUBLISH = Pattern.compile("PUBLISH q(\\d)(?: id=(\\d+))?( dup)? a/(\\d) (\\d+)");

    private final FakePorts fakes = new FakePorts(1, 16);
    private final TestGateway gateway =
            new TestGateway(fakes, TestSettings.defaults().with(s -> {
                s.maxInflight = 4;
                s.retryAfter = Duration.ofDays(1);
            }));

    private Random random;
    private final List<Announcer> announcers = List.of(new Announcer(), new Announcer(), new Announcer());
    private final List<Publisher> publishers = new ArrayList<>();
    private final List<Sent> sent = new ArrayList<>();
    private TestClient client;
    private InMemoryQueue queue;
    private StartPoint endAtLastConnect = StartPoint.EARLIEST;
    private int connections;

    // What the client remembers:
    private final Queue<byte[]> answers = new ArrayDeque<>();
    private final Set<Integer> unreleased = new HashSet<>();
    private final Map<Integer, Integer> latestOfTopic = new HashMap<>();
    private final Map<Integer, Integer> newestOfTopic = new HashMap<>();

    /** A gateway that tells of the messages that it stored, in order. The first is that of the subscriber. */
    private static final class Announcer {
        private final Queue<Runnable> pending = new ArrayDeque<>();
        private long stream;
    }

    /** Publishes to a topic of its own. */
    @SuppressWarnings("NullAway.Init") // move() sets them
    private static final class Publisher {
        private Announcer gateway;
        private PublishHistory history;
    }

    /** A stored message and how often the client got it. Its number is its index. */
    private static final class Sent {
        private final int topic;
        private final int qos;
        private final int storedDuring;
        private boolean isLost;
        private int lastConnection;
        private int deliveries;

        Sent(int topic, int qos, int storedDuring) {
            this.topic = topic;
            this.qos = qos;
            this.storedDuring = storedDuring;
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void losesAndRepeatsNothingAndKeepsTheOrder_MQTT_4_6_0_5(long seed) {
        random = new Random(seed);
        fakes.store.setReadsAtOnce(false);
        connect();
        client.subscribe("a/#", 2);
        for (int i = 0; i <= EXTERNAL; i++) {
            publishers.add(new Publisher());
            move(publishers.get(i));
        }
        publish(0);
        queue = fakes.store.queue(fakes.store.queueOf(new TopicFilter("a/#")));
        for (int i = 0; i < STEPS; i++) {
            step();
        }
        finish();
        for (int number = 0; number < sent.size(); number++) {
            Sent message = sent.get(number);
            boolean mayBeMissed = message.isLost || (message.qos == 0 && message.storedDuring < connections);
            assertThat(message.deliveries).as("message %d", number).isGreaterThanOrEqualTo(mayBeMissed ? 0 : 1);
        }
        assertThat(gateway.count("mqtt_deliver_from_memory")).isPositive();
        gateway.close();
    }

    private void step() {
        int kind = random.nextInt(1_000);
        if (kind < 350) {
            publish(random.nextInt(publishers.size()));
        } else if (kind < 650) {
            announce(any(announcers));
        } else if (kind < 750) {
            queue.read(1 + random.nextInt(8));
            notifySubscriber();
        } else if (kind < 900) {
            answer();
        } else if (kind < 930) {
            client.setWritable(random.nextBoolean());
        } else if (kind < 950) {
            queue.forgetRead();
        } else if (kind < 965) {
            move(any(publishers));
        } else if (kind < 975) {
            loseAnnouncements(announcers.get(1 + random.nextInt(2)));
        } else if (kind < 985) {
            gateway.pass(Duration.ofMillis(random.nextInt(2_000)));
        } else if (kind < 995) {
            client.drop();
            connect();
        } else if (kind < 996) {
            loseQueue();
        }
        receive();
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private void connect() {
        fakes.known = random.nextBoolean() ? endAtLastConnect : null; // as on a gateway without recent news
        endAtLastConnect = fakes.store.recentPoint();
        client = gateway.open();
        answers.clear();
        latestOfTopic.clear();
        connections++;
        client.send(Bytes.connect("MQTT", 4, 0, 0, text("c")));
    }

    /** The publisher connects to another gateway, or to the same one again. */
    private void move(Publisher publisher) {
        publisher.gateway = any(announcers);
        publisher.history = new PublishHistory(() -> false, () -> true);
    }

    private void publish(int topic) {
        int qos = random.nextInt(10) == 0 ? 2 : random.nextInt(2);
        Message message = new Message(
                new TopicName("a/" + topic), Payload.ofUtf8(Integer.toString(sent.size())), Qos.of(qos), false, null);
        sent.add(new Sent(topic, qos, connections));
        long position = fakes.store.recentPoint().at("broker-0");
        fakes.store.append(message);
        Publisher publisher = publishers.get(topic);
        Announcer announcer = publisher.gateway;
        boolean isLarge = random.nextInt(20) == 0;
        boolean isAvailable = publisher.history.stored(message, "broker-0") && topic != EXTERNAL && !isLarge;
        if (topic == EXTERNAL && random.nextBoolean()) {
            return;
        }
        announcer.pending.add(
                () -> queue.announce(position, isAvailable ? new Content(message, streamOf(announcer)) : null));
    }

    private long streamOf(Announcer announcer) {
        return announcer.stream * announcers.size() + announcers.indexOf(announcer);
    }

    private void announce(Announcer announcer) {
        Runnable next = announcer.pending.poll();
        if (next != null) {
            next.run();
            notifySubscriber();
        }
    }

    private void loseAnnouncements(Announcer announcer) {
        announcer.pending.clear();
        announcer.stream++;
    }

    private void loseQueue() {
        sent.stream().filter(message -> message.deliveries == 0).forEach(message -> message.isLost = true);
        fakes.store.lose(queue.name());
        gateway.run();
    }

    private void notifySubscriber() {
        fakes.store.notifyListeners(queue);
        gateway.run();
    }

    private void answer() {
        byte[] next = answers.poll();
        if (next != null) {
            client.send(next);
        }
    }

    private void receive() {
        for (String packet : client.received()) {
            Matcher publish = PUBLISH.matcher(packet);
            if (publish.matches()) {
                receive(publish);
            } else if (packet.startsWith("PUBREL ")) {
                int id = Integer.parseInt(packet.substring("PUBREL ".length()));
                unreleased.remove(id);
                answers.add(pubComp(id));
            }
        }
    }

    private void receive(Matcher publish) {
        int qos = Integer.parseInt(publish.group(1));
        int id = qos == 0 ? 0 : Integer.parseInt(publish.group(2));
        boolean isRepeated = publish.group(3) != null;
        int number = Integer.parseInt(publish.group(5));
        if (qos == 1) {
            answers.add(pubAck(id));
        } else if (qos == 2) {
            answers.add(pubRec(id));
            if (!unreleased.add(id) && isRepeated) { // if it is not, the broker has lost the message before
                return; // the client has this message [MQTT-4.3.3-2]
            }
        }
        Sent message = sent.get(number);
        assertThat(qos).isEqualTo(message.qos);
        if (message.deliveries == 0) {
            assertThat(newestOfTopic.getOrDefault(message.topic, -1))
                    .as("the newest message of topic %d before %d", message.topic, number)
                    .isLessThan(number);
            newestOfTopic.put(message.topic, number);
        }
        if (!isRepeated) {
            assertThat(latestOfTopic.getOrDefault(message.topic, -1))
                    .as("the message of topic %d before %d", message.topic, number)
                    .isLessThan(number);
            latestOfTopic.put(message.topic, number);
        }
        if (qos != 1) {
            assertThat(message.deliveries)
                    .as("earlier deliveries of %d", number)
                    .isZero();
        } else if (!isRepeated) {
            assertThat(message.lastConnection)
                    .as("connection that got %d", number)
                    .isLessThan(connections);
            message.lastConnection = connections;
        }
        message.deliveries++;
    }

    /** Everything is announced, read and acknowledged. */
    private void finish() {
        client.setWritable(true);
        announcers.forEach(announcer -> {
            while (!announcer.pending.isEmpty()) {
                announce(announcer);
            }
        });
        queue.read(Integer.MAX_VALUE);
        notifySubscriber();
        receive();
        while (!answers.isEmpty()) {
            answer();
            receive();
        }
    }
}
