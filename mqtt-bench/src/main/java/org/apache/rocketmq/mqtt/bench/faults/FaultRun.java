// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.load.ClientObserver;
import org.apache.rocketmq.mqtt.bench.load.DeliveryChecker;
import org.apache.rocketmq.mqtt.bench.load.LoadClients;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Pacer;
import org.apache.rocketmq.mqtt.bench.load.Topology;
import org.apache.rocketmq.mqtt.bench.load.Topology.Topic;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.Connection;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient.Ending;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.SessionClient;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/** The clients and checkers of one run. Event loops report what happens. */
final class FaultRun implements LoadClients.Factory, ClientObserver, AutoCloseable {

    private static final Duration TAKEOVER = Duration.ofSeconds(3);
    private static final Duration MARGIN = Duration.ofSeconds(2);
    private static final int WINDOW = 20;
    private static final int WILL_WATCHERS = 2;
    private static final int PROBE_MILLIS = 200;
    private static final List<Integer> LEVELS = List.of(0, 1, 2);
    private static final List<Ending> ENDINGS = List.of(Ending.values());

    /** Of each publisher, at each QoS. */
    private static final int TOPICS_EACH = 3;

    private static final int SINGLES_PER_BURST = 15;
    private static final int BURST = 9;

    /** One of so many bursts comes from all publishers, so that gateways store it in shared bursts. */
    private static final int BURSTS_PER_CROWD = 5;

    /** How often subscribers make sure that the gateway has their acknowledgements. */
    private static final int PING_MILLIS = 250;

    /** How long a subscriber may not acknowledge before it moves. */
    private static final int WITHHOLD_MILLIS = 300;

    /** One of so many subscribers ends its connections itself. Persistent ones then also change the version of MQTT. */
    private static final int MOVING = 3;

    final Scene scene;
    final LoadClients clients;
    final SharedGroups groups;
    final RecoveryTimes recoveries;
    final WillChecker wills;

    /** Consequences of a fault last up to a lease longer than the fault. */
    final TakeoverChecker takeovers;

    final RedeliveryChecker redeliveries;

    /** When the subscribers to wills were connected to which gateway. */
    final List<WillChecker.Stay> stays = new CopyOnWriteArrayList<>();

    final AtomicInteger probesAccepted = new AtomicInteger();

    private final Topology topology;
    private final int firstWillFlow;
    private final int firstWatcher;
    private final Versions versions;

    /** The number of each client's last attempt to connect, which chooses the gateway. */
    private final Map<String, Integer> attempts = new ConcurrentHashMap<>();

    /** Each client's last CONNECT. */
    private final Map<String, Connect> connects = new ConcurrentHashMap<>();

    private final Map<String, Long> connectedNanos = new ConcurrentHashMap<>();
    private final List<MqttClient> subscribers = new ArrayList<>();

    FaultRun(Options options, MqttServers gateways, EventLog log, int seed) {
        this.scene = new Scene(options, gateways, log, seed);
        this.takeovers = new TakeoverChecker(
                (from, to) -> scene.hadUnplannedFault(from - Scene.LEASE.toNanos(), to),
                TAKEOVER,
                Scene.LEASE.plus(MARGIN));
        this.redeliveries = new RedeliveryChecker(scene.faults);
        this.versions = new Versions(seed);
        int persistent = options.number("subscribers");
        String prefix = Options.newPrefix("faults");
        Topology mixed = Topology.mixed(
                prefix + "/m", LEVELS, options.number("publishers"), TOPICS_EACH, persistent, options.number("clean"));
        this.firstWillFlow = mixed.topics().size();
        this.firstWatcher = mixed.subscribers().size();
        this.topology = withWills(mixed, prefix + "/w", options.number("mortals"));
        this.recoveries = new RecoveryTimes(IntStream.range(0, persistent)
                .boxed()
                .flatMap(this::paths)
                .distinct()
                .toList());
        DeliveryChecker checker = new DeliveryChecker(scene::mayBeReordered, false);
        this.wills = new WillChecker(checker);
        this.clients = new LoadClients(topology, new LoadClients.Settings(64, false, false), this, checker);
        for (int flow = 0; flow < firstWillFlow; flow++) {
            checker.orderAcrossTopics(flow, topology.topics().get(flow).publisher());
        }
        clients.observe(this);
        this.groups = new SharedGroups(scene, clients, this, options, seed);
    }

    /** Adds a topic for the wills of each client that has some, and persistent subscribers to all of them. */
    private static Topology withWills(Topology mixed, String prefix, int clients) {
        List<Topic> topics = new ArrayList<>(mixed.topics());
        IntStream.range(0, clients).forEach(i -> topics.add(new Topic(prefix + "/" + i, -1, 2)));
        List<Integer> flows =
                IntStream.range(mixed.topics().size(), topics.size()).boxed().toList();
        List<Topology.Subscriber> subscribers = new ArrayList<>(mixed.subscribers());
        for (int i = 0; i < WILL_WATCHERS; i++) {
            subscribers.add(new Topology.Subscriber(false, List.of(new Topology.Filter(prefix + "/+", 2, flows))));
        }
        return new Topology(topics, subscribers);
    }

    /** Names of the topics whose messages one subscriber must get. */
    private Stream<String> paths(int subscriber) {
        return topology.subscribers().get(subscriber).filters().stream()
                .filter(filter -> filter.qos() > 0)
                .flatMap(filter -> filter.flows().stream())
                .filter(flow -> topology.topics().get(flow).qos() > 0)
                .map(flow -> path(flow, "s" + subscriber));
    }

    private String path(int flow, String subscriber) {
        Topic topic = topology.topics().get(flow);
        return "p" + topic.publisher() + " q" + topic.qos() + " " + subscriber;
    }

    /** Connects all clients, and begins with those that come and go. */
    void start(Options options) {
        clients.open();
        groups.start();
        for (int i = 0; i < options.number("mortals"); i++) {
            scene.later(i, new WillClient(scene, clients, wills, firstWillFlow + i)::connect);
        }
        for (int i = 0; i < options.number("roamers"); i++) {
            scene.later(i, new TakeoverClient(scene, clients, takeovers, i)::move);
        }
        for (int i = MOVING - 1; i < firstWatcher; i += MOVING) {
            MqttClient client = subscribers.get(i);
            scene.later(5_000, () -> move(client));
        }
        scene.later(0, () -> probe(0));
        scene.later(0, this::ping);
    }

    /** Bursts of one publisher and QoS after another, and some of all publishers at once, until the pacer is closed. */
    Pacer bursts(int singlesPerSecond) {
        return new Pacer((double) singlesPerSecond / SINGLES_PER_BURST, (index, due) -> {
            int flow = (int) (index * TOPICS_EACH % firstWillFlow);
            int flowsEach = LEVELS.size() * TOPICS_EACH;
            int end = index % BURSTS_PER_CROWD == 0 ? flow + firstWillFlow : flow + 1;
            for (; flow < end; flow += flowsEach) {
                clients.sendBurst(flow % firstWillFlow, TOPICS_EACH, BURST);
            }
        });
    }

    private void ping() {
        subscribers.subList(0, firstWatcher).forEach(MqttClient::ping);
        scene.later(PING_MILLIS, this::ping);
    }

    /** Ends a connection at any moment, or with acknowledgements that have just arrived, or with some missing. */
    private void move(MqttClient client) {
        Ending ending = ENDINGS.get(scene.between(0, ENDINGS.size() - 1));
        switch (scene.between(0, 2)) {
            case 0 -> client.move(ending == Ending.DISCONNECT);
            case 1 -> client.moveAfterPing(ending);
            default -> {
                client.withholdAcknowledgements();
                scene.later(WITHHOLD_MILLIS, () -> client.moveAfterPing(ending));
            }
        }
        scene.later(scene.between(5_000, 12_000), () -> move(client));
    }

    /** Connects a new client, to one gateway after another, to measure when that works again. */
    private void probe(int number) {
        long sent = System.nanoTime();
        Connection.Listener listener = (connection, sessionPresent) -> {
            probesAccepted.incrementAndGet();
            recoveries.accepted(sent, System.nanoTime());
            connection.disconnect(1_000);
        };
        String clientId = clients.clientId("probe-" + number);
        Connection.open(scene.gateways, number, number, scene.gateways.connect(clientId, 0, true), listener);
        scene.later(PROBE_MILLIS, () -> probe(number + 1));
    }

    @Override
    public void close() {
        scene.stop();
        groups.close();
        clients.close();
    }

    @Override
    public SessionClient client(int index, int node, String clientId, boolean clean, SessionClient.Listener events) {
        IntSupplier next = () -> attempts.merge(clientId, node, (last, first) -> last + 1);
        boolean changing = !clean && index % MOVING == MOVING - 1;
        Supplier<Connect> version =
                versions.next(scene.gateways.connect(clientId, Scene.KEEP_ALIVE_SECONDS, clean), changing);
        Supplier<Connect> connect = () -> {
            Connect chosen = version.get();
            connects.put(clientId, chosen);
            return chosen;
        };
        MqttClient client = new MqttClient(scene.gateways, index, next, connect, WINDOW, events);
        subscribers.add(client);
        return client;
    }

    @Override
    public boolean mayRefuse() {
        return scene.mayRefuse();
    }

    @Override
    public void connection(String client, String event, Object... details) {
        String clientId = clients.clientId(client);
        int gateway = 1 + attempts.getOrDefault(clientId, 0) % scene.gateways.size();
        Connect connect = connects.get(clientId);
        Stream<Object> where =
                Stream.of("client", client, "gateway", gateway, "mqtt", connect == null ? "" : connect.version());
        scene.log.event(event, Stream.concat(where, Stream.of(details)).toArray());
        long now = System.nanoTime();
        if (event.equals("connected")) {
            connectedNanos.put(client, now);
            redeliveries.connected(client, gateway, connect != null && connect.clean());
        } else if (event.equals("disconnected")) {
            redeliveries.disconnected(client);
            if (isWatcher(client)) {
                stays.add(new WillChecker.Stay(gateway, connectedNanos.getOrDefault(client, now), now));
            }
        }
    }

    private boolean isWatcher(String client) {
        return client.startsWith("s") && Integer.parseInt(client.substring(1)) >= firstWatcher;
    }

    @Override
    public void message(String client, String event, Stamp stamp) {
        boolean will = stamp.flow() >= firstWillFlow;
        if (scene.logMessages || will) {
            scene.log.event(event, "client", client, "flow", stamp.flow(), "sequence", stamp.sequence());
        }
        Topic topic = topology.topics().get(stamp.flow());
        if (event.equals("published") && topic.qos() == 1) {
            redeliveries.published("p" + topic.publisher(), stamp);
        } else if (event.equals("acknowledged") && topic.qos() == 1) {
            redeliveries.stored(client, stamp, System.nanoTime());
        } else if (event.equals("delivered") && will) {
            wills.arrived(stamp, System.nanoTime());
        } else if (event.equals("delivered")) {
            recoveries.arrived(path(stamp.flow(), client), stamp.dueNanos(), System.nanoTime());
        }
    }

    @Override
    public void arrivedAtQos1(String client, Stamp stamp, int packetId, boolean dup) {
        redeliveries.arrived(client, stamp, packetId, dup, System.nanoTime());
    }

    @Override
    public void completed(String client, int packetId) {
        redeliveries.acknowledged(client, packetId, System.nanoTime());
    }

    @Override
    public void answered(String client, long askedNanos) {
        if (scene.isAnswerOfGateway(askedNanos, System.nanoTime())) {
            redeliveries.answered(client, askedNanos);
        }
    }
}
