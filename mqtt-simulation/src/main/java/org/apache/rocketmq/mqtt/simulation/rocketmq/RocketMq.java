// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import com.google.common.collect.Lists;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.net.SimNetwork;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A name server and its brokers, and what a backend service or a checker can do with them. */
public final class RocketMq {
    private static final Logger LOG = LoggerFactory.getLogger(RocketMq.class);
    static final String CLUSTER = "DefaultCluster";
    /** They have copies for light queues, and route requests. */
    private static final List<String> INTERNAL_TOPICS =
            List.of("MQTT_DISPATCH", "MQTT_NOTIFY_RETRY", "MQTT_CLIENT_RETRY");

    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(5);

    final World world;
    final SimNetwork network;
    final NameServer nameServer;

    private final List<BrokerGroup> brokers = new ArrayList<>();
    private Consumer<StoredMessage> onStored = message -> {};
    private BiConsumer<StoredMessage, Boolean> onLost = (message, isLost) -> {};
    private Consumer<byte[]> onDestroyed = body -> {};
    private Consumer<byte[]> onEntryDestroyed = body -> {};
    private Consumer<byte[]> onListed = body -> {};
    private long sent;
    private final Map<Integer, Long> sentTo = new TreeMap<>();

    public RocketMq(World world, SimNetwork network, Machine nameServer) {
        this.world = world;
        this.network = network;
        this.nameServer = new NameServer(this, nameServer);
    }

    /** The value of {@code NAMESRV_ADDR}. */
    public String address() {
        return nameServer.machine.ip().getHostAddress() + ":" + NameServer.PORT;
    }

    /** Starts a broker. The first machine has its first master. */
    public BrokerGroup addBroker(String name, BrokerSetup setup, BrokerAge age, List<Machine> machines) {
        BrokerGroup broker = new BrokerGroup(this, name, setup, age, machines);
        brokers.add(broker);
        broker.start();
        return broker;
    }

    public List<BrokerGroup> brokers() {
        return List.copyOf(brokers);
    }

    /** Creates a topic on all brokers. The name server knows it at once. */
    public void createTopic(String topic, int queues) {
        brokers.forEach(broker -> broker.createTopic(topic, queues));
    }

    /** Afterwards it takes up to 30 seconds until all brokers have registered. */
    public void restartNameServer(Duration time) {
        nameServer.restart(time);
    }

    public void pauseNameServer(Duration time) {
        nameServer.pause(time);
    }

    /** Whether all faults have ended, and all servers are registered and have caught up. */
    public boolean isHealthy() {
        return nameServer.answers() && brokers.stream().allMatch(BrokerGroup::isHealthy);
    }

    /** Sends as a backend service, once, to the next queue of the first broker. Fails unless the answer is SEND_OK. */
    public CompletableFuture<Void> send(String topic, Map<String, String> properties, byte[] body) {
        return send(0, topic, properties, body);
    }

    /** The same for the broker with an index. */
    public CompletableFuture<Void> send(int index, String topic, Map<String, String> properties, byte[] body) {
        Server master = brokers.get(index).roles.master();
        Map<String, String> all = new TreeMap<>(properties);
        all.putIfAbsent(
                MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX, String.format(Locale.ROOT, "BAC%029X", ++sent));
        Map<String, String> header = Map.of(
                Sends.TOPIC,
                topic,
                Sends.QUEUE_ID,
                Long.toString(sentTo.merge(index, 1L, Long::sum) % Math.max(1, master.queuesOf(topic))),
                Sends.BORN_MILLIS,
                Long.toString(master.machine.millis()),
                Sends.PROPERTIES,
                MessageDecoder.messageProperties2String(all));
        CompletableFuture<RemotingCommand> answer = new CompletableFuture<>();
        Request request = new Request(
                RequestCode.SEND_MESSAGE_V2,
                header,
                ByteBuffer.wrap(body),
                response -> after(Duration.ZERO, () -> answer.complete(response)));
        master.ifRunning(broker -> broker.after(0, () -> broker.handle(request)));
        after(SEND_TIMEOUT, () -> {
            if (!answer.isDone()) {
                answer.completeExceptionally(new TimeoutException("no answer from " + master.address));
            }
        });
        return answer.thenAccept(response -> {
            if (response.getCode() != ResponseCode.SUCCESS) {
                throw new IllegalStateException("code " + response.getCode() + ", " + response.getRemark());
            }
        });
    }

    /** The messages of a topic at the present masters, by broker and then in the order of the log. */
    public List<byte[]> bodies(String topic) {
        return messages()
                .filter(each -> each.topic().equals(topic))
                .map(StoredMessage::body)
                .toList();
    }

    private Stream<StoredMessage> messages() {
        return brokers.stream().flatMap(broker -> broker.roles.master().log.from(0).stream());
    }

    public void onStored(Consumer<StoredMessage> listener) {
        onStored = onStored.andThen(listener);
    }

    /**
     * Tells what a master lacks of the messages that were acknowledged or readable, within a second of its election.
     *
     * @param message gets the body of a message that no master has
     * @param entry gets the body of a message that a master has, if a copy of it or a reference to it is lost; and
     *     whether another broker has it
     */
    public void onDestroyed(Consumer<byte[]> message, Consumer<byte[]> entry) {
        onDestroyed = onDestroyed.andThen(message);
        onEntryDestroyed = onEntryDestroyed.andThen(entry);
    }

    /** Tells each stored message that a master lacks, even if no client has learned of it; with false, that it is back. */
    public void onLost(BiConsumer<StoredMessage, Boolean> listener) {
        onLost = onLost.andThen(listener);
    }

    void lost(StoredMessage message) {
        if (!message.isBrought()) {
            onLost.accept(message, message.isLost);
        }
    }

    /** Tells the body of each message that a broker adds to light queues, also by a copy or a reference. */
    public void onListed(Consumer<byte[]> listener) {
        onListed = onListed.andThen(listener);
    }

    /** @param log the messages of its broker, oldest first */
    void stored(StoredMessage message, List<StoredMessage> log) {
        onStored.accept(message);
        Reference reference = Reference.decode(message.message);
        if (reference != null) {
            for (Reference.Target target : reference.targets()) {
                Lists.reverse(log).stream()
                        .filter(each -> each.offset() == target.logOffset())
                        .findFirst()
                        .ifPresent(each -> {
                            LOG.debug("{} refers to {}", message, each);
                            onListed.accept(each.body());
                        });
            }
            return;
        }
        LOG.debug("stored {}", message);
        if (message.queues.size() > 1) {
            onListed.accept(message.body());
        }
    }

    void destroyed(StoredMessage lost, CommitLog remaining) {
        world.note("destroyed: " + lost);
        if (lost.isBrought()) {
            return;
        }
        Reference reference = Reference.decode(lost.message);
        if (reference == null) {
            // A copy in an internal topic does not replace the message: consumers do not read it.
            // Nor does an unanswered attempt of its burst, which no reference names.
            String burst = Reference.idIn(lost.message);
            List<StoredMessage> copies = messages()
                    .filter(each -> burst == null
                            || each.offset() >= lost.offset()
                            || !burst.equals(Reference.idIn(each.message)))
                    .filter(each -> !INTERNAL_TOPICS.contains(Namespaces.local(each.topic()))
                            || INTERNAL_TOPICS.contains(Namespaces.local(lost.topic())))
                    .filter(each -> !each.isBrought() && Arrays.equals(each.body(), lost.body()))
                    .toList();
            if (copies.isEmpty()) {
                onDestroyed.accept(lost.body());
            } else {
                onEntryDestroyed.accept(lost.body());
            }
            return;
        }
        for (Reference.Target target : reference.targets()) {
            StoredMessage kept = remaining.at(target.logOffset());
            if (kept != null) {
                onEntryDestroyed.accept(kept.body());
            }
        }
    }

    void after(Duration time, Runnable task) {
        var _ = world.after(time, task);
    }
}
