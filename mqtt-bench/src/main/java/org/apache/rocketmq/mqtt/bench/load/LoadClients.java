// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.load.DeliveryChecker.Receiver;
import org.apache.rocketmq.mqtt.bench.load.Timings.Phase;
import org.apache.rocketmq.mqtt.bench.load.Topology.Filter;
import org.apache.rocketmq.mqtt.bench.mqtt.ClientFleet;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.FleetClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.SessionClient;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.jspecify.annotations.Nullable;

/**
 * The MQTT clients of a {@link Topology}, and the checkers of what they report. Belongs to the thread of the scenario.
 */
public final class LoadClients implements AutoCloseable {
    public static final int KEEP_ALIVE_SECONDS = 60;

    /** Most messages in flight of a publisher that only the protocol limits. */
    public static final int UNLIMITED = 65_000;

    private static final int SETUP_SECONDS = 60;
    private static final int CONNECTING_AT_A_TIME = 64;
    private static final int QUIET_SECONDS = 3;

    /**
     * What the clients have in common.
     *
     * @param clean whether publishers have clean sessions
     * @param retain whether messages are retained
     * @param fleet if not empty, the client ids are the same in each run with this name, and sessions end with the run
     */
    public record Settings(int payloadBytes, boolean clean, boolean retain, String fleet) {
        public Settings(int payloadBytes, boolean clean, boolean retain) {
            this(payloadBytes, clean, retain, "");
        }
    }

    /** Makes the clients. */
    public interface Factory {
        /**
         * @param index chooses the event loop
         * @param node chooses the server: publisher i is at the node after that of subscriber i
         */
        SessionClient client(int index, int node, String clientId, boolean clean, SessionClient.Listener events);
    }

    private final int run = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
    private final Topology topology;
    private final Settings settings;
    private final DeliveryChecker checker;
    private final long sendingTopics;
    private final Timings timings = new Timings();
    private final List<Member> subscribers = new ArrayList<>();
    private final List<Member> publishers = new ArrayList<>();
    private final LongAdder offered = new LongAdder();
    private final LongAdder published = new LongAdder();
    private final LongAdder disconnections = new LongAdder();
    private final LongAdder withdrawals = new LongAdder();
    private volatile ClientObserver observer = new ClientObserver() {};

    public LoadClients(Topology topology, Settings settings, Factory factory) {
        this(topology, settings, factory, new DeliveryChecker());
    }

    public LoadClients(Topology topology, Settings settings, Factory factory, DeliveryChecker checker) {
        this(topology, settings, factory, factory, checker);
    }

    LoadClients(
            Topology topology,
            Settings settings,
            Factory ofSubscribers,
            Factory ofPublishers,
            DeliveryChecker checker) {
        this.topology = topology;
        this.settings = settings;
        this.checker = checker;
        topology.topics().forEach(topic -> checker.addFlow(topic.qos(), topic.isSent()));
        this.sendingTopics =
                topology.topics().stream().filter(Topology.Topic::isSent).count();
        for (int i = 0; i < topology.subscribers().size(); i++) {
            Topology.Subscriber subscriber = topology.subscribers().get(i);
            subscribers.add(new Member(ofSubscribers, i, i, "s" + i, subscriber.clean(), subscriber.filters()));
        }
        for (int i = 0; i < topology.publishers(); i++) {
            publishers.add(new Member(ofPublishers, i, i + 1, "p" + i, settings.clean(), List.of()));
        }
    }

    public static Factory factory(MqttServers servers, int window) {
        return (index, node, id, clean, events) -> {
            Connect connect = servers.connect(id, KEEP_ALIVE_SECONDS, clean);
            return new MqttClient(servers, index, () -> node, () -> connect, window, events);
        };
    }

    public void observe(ClientObserver newObserver) {
        observer = newObserver;
    }

    /** Connects clients with clean sessions. */
    public static LoadClients open(Options options, Topology topology, Factory factory) {
        return new LoadClients(topology, new Settings(options.number("size"), true, false), factory).open();
    }

    /** Connects subscribers and then publishers, and waits until all are there. */
    public LoadClients open() {
        connectSubscribers();
        connectPublishers();
        return this;
    }

    public void connectSubscribers() {
        ClientFleet.connect(subscribers, CONNECTING_AT_A_TIME);
    }

    public void connectPublishers() {
        ClientFleet.connect(publishers, CONNECTING_AT_A_TIME);
    }

    public void disconnectSubscribers() {
        ClientFleet.disconnect(subscribers);
    }

    public String clientId(String name) {
        return clientId(settings.fleet().isEmpty() ? Integer.toHexString(run) : settings.fleet(), name);
    }

    private static String clientId(String fleet, String name) {
        return "bench-" + fleet + "-" + name;
    }

    static String subscriberId(String fleet, int index) {
        return clientId(fleet, "s" + index);
    }

    /**
     * Sends one message to each topic, a few at a time, and waits for them: a broker creates queues much more slowly than it
     * stores messages.
     */
    void createQueues(int atATime) {
        for (int flow = 1; flow <= sendingTopics; flow++) {
            send(flow - 1, System.nanoTime());
            boolean waits = flow % atATime == 0 || flow == sendingTopics;
            if (waits && !Pacer.await(SETUP_SECONDS, checker::progress, () -> areAllSent() && areAllDelivered())) {
                throw new IllegalStateException("the first messages do not arrive");
            }
        }
    }

    /**
     * Sends one message; the topics take turns. It is dropped if the publisher has no connection or no room in flight.
     */
    public void send(long index, long dueNanos) {
        int flow = (int) (index % sendingTopics);
        offered.increment();
        publishers.get(topology.topics().get(flow).publisher()).mqtt().publish(() -> next(flow, dueNanos), 1);
    }

    /** One publisher sends messages back to back, to some of its topics in turn, as far as it has room in flight. */
    public void sendBurst(int firstFlow, int flows, int messages) {
        AtomicLong sent = new AtomicLong();
        Supplier<@Nullable Publish> source =
                () -> next(firstFlow + (int) (sent.getAndIncrement() % flows), System.nanoTime());
        publishers.get(topology.topics().get(firstFlow).publisher()).mqtt().publish(source, messages);
    }

    /** The next message of a flow, which counts as published. */
    public Publish next(int flow, long dueNanos) {
        Topology.Topic topic = topology.topics().get(flow);
        Stamp stamp = new Stamp(run, flow, checker.next(flow, System.nanoTime()), dueNanos);
        published.increment();
        timings.record(dueNanos, Phase::sendLag);
        observer.message("", "published", stamp);
        return new Publish(topic.name(), topic.qos(), settings.retain(), stamp, settings.payloadBytes());
    }

    /**
     * Each publisher sends what its source gives, as fast as its window allows, until that is null.
     *
     * @param sources by number of the publisher; asked on its thread
     */
    public void publish(IntFunction<Supplier<@Nullable Publish>> sources) {
        for (int i = 0; i < publishers.size(); i++) {
            publishers.get(i).source = sources.apply(i);
            resume(i);
        }
    }

    /** Each publisher sends so many messages to each of its topics, as fast as its window allows. */
    public void publishToEachTopic(int times) {
        int count = topology.publishers();
        publish(publisher -> {
            int topics = (topology.topics().size() - publisher + count - 1) / count;
            AtomicLong sent = new AtomicLong();
            return () -> {
                long number = sent.getAndIncrement();
                int flow = publisher + count * (int) (number % topics);
                return number >= (long) topics * times ? null : next(flow, System.nanoTime());
            };
        });
    }

    /** The source of a publisher may give a message again. */
    public void resume(int publisher) {
        publishers.get(publisher).publish();
    }

    public Timings timings() {
        return timings;
    }

    public DeliveryChecker checker() {
        return checker;
    }

    public long published() {
        return published.sum();
    }

    private Stream<SessionChecker> sessions() {
        return Stream.concat(subscribers.stream(), publishers.stream()).map(member -> member.session);
    }

    public int connections() {
        return sessions().mapToInt(SessionChecker::connections).sum();
    }

    /** Waits until everything was acknowledged and delivered. */
    public void awaitDelivered(int quietSeconds, Report report) {
        await(quietSeconds, this::areAllDelivered, report);
    }

    private boolean areAllDelivered() {
        return checker.unacknowledged() == 0 && checker.undelivered(0) == 0;
    }

    /** Waits until the threads of the clients have taken the messages of {@link #send}, or take no further one. */
    void awaitSent(int quietSeconds) {
        boolean _ = Pacer.await(quietSeconds, published::sum, this::areAllSent);
    }

    private boolean areAllSent() {
        return offered.sum() <= published.sum();
    }

    /** Gives up when nothing has moved for so many seconds. */
    public void await(int quietSeconds, BooleanSupplier done, Report report) {
        if (!Pacer.await(quietSeconds, checker::progress, done)) {
            report.note("gave up waiting: nothing has arrived for " + quietSeconds + " s");
        }
    }

    /** Connects persistent subscribers again, so that messages still arrive that the server keeps for them. */
    public void reconnectSubscribers(Report report) {
        List<Member> persistent =
                subscribers.stream().filter(member -> !member.clean).toList();
        ClientFleet.disconnect(persistent);
        try {
            ClientFleet.connect(persistent, CONNECTING_AT_A_TIME);
        } catch (IllegalStateException e) {
            report.fault("at the end, " + e.getMessage());
        }
        boolean _ = Pacer.await(QUIET_SECONDS, checker::progress, () -> false);
    }

    /** Adds counts and faults, for a server that has no reason to close connections or to refuse messages. */
    public void describe(Report report) {
        awaitSent(1);
        describeAfterFaults(report);
        report.faultIf(disconnections.sum(), "connections lost");
        report.faultIf(withdrawals.sum(), "messages refused");
        report.faultIf(
                offered.sum() - published.sum(),
                "messages not sent: no packet id was free, or there was no connection");
    }

    /** Connections may have ended. */
    public void describeAfterFaults(Report report) {
        checker.describe(report);
        sessions().flatMap(session -> session.faults().stream()).forEach(report::fault);
    }

    @Override
    public void close() {
        ClientFleet.disconnect(publishers);
        ClientFleet.disconnect(subscribers);
        if (!settings.fleet().isEmpty()) {
            endSessions();
        }
    }

    /** Stored sessions would get the messages of the next run. A clean start discards them [MQTT-3.1.2-6]. */
    private void endSessions() {
        List<Member> successors = Stream.concat(subscribers.stream(), publishers.stream())
                .filter(member -> !member.clean)
                .map(member -> member.withCleanSession.get())
                .toList();
        ClientFleet.connect(successors, CONNECTING_AT_A_TIME);
        ClientFleet.disconnect(successors);
    }

    /** Passes to the checkers what one client reports. Told by a thread of the client. */
    private final class Member extends FleetClient<SessionClient> {
        private final boolean clean;
        private final List<Filter> filters;
        private final SessionChecker session;
        private final Supplier<Member> withCleanSession;
        private volatile @Nullable Receiver receiver;
        private volatile Supplier<@Nullable Publish> source = () -> null;

        Member(Factory factory, int index, int node, String name, boolean clean, List<Filter> filters) {
            super(name);
            this.clean = clean;
            this.filters = filters;
            this.session = new SessionChecker(name, clean);
            this.withCleanSession = () -> new Member(factory, index, node, name, true, List.of());
            if (!clean) {
                receiver = receiver(name, true);
            }
            use(factory.client(index, node, clientId(name), clean, this));
            filters.forEach(filter -> subscribe(filter.filter(), filter.qos()));
        }

        /** @param expectAll whether all messages must arrive, from the first one */
        private Receiver receiver(String receiverName, boolean expectAll) {
            Receiver made = checker.addReceiver(receiverName, clean);
            for (Filter filter : filters) {
                filter.flows().forEach(flow -> made.allow(flow, filter.qos()));
                if (expectAll) {
                    filter.flows().forEach(flow -> made.expect(flow, true));
                }
            }
            return made;
        }

        void publish() {
            mqtt().publish(source, Integer.MAX_VALUE);
        }

        @Override
        protected void onConnected(boolean sessionPresent) {
            session.connected(sessionPresent);
            if (clean) {
                receiver = receiver(id + " connection " + session.connections(), settings.retain());
            }
            observer.connection(id, "connected");
            publish();
        }

        @Override
        public void disconnected(String reason) {
            disconnections.increment();
            Receiver connection = receiver;
            if (clean && connection != null) {
                connection.end();
            }
            observer.connection(id, "disconnected", "reason", reason);
        }

        @Override
        protected void onFailed(String reason) {
            session.failed();
            if (reason.matches("refused with code ([1245]|13[2-5])")) {
                giveUp(reason);
            }
        }

        @Override
        protected void onSubscribed(String filter, int granted) {
            Receiver connection = receiver;
            boolean isGranted = granted < SessionChecker.REFUSED;
            if (isGranted && clean && connection != null && !settings.retain()) {
                filters.stream()
                        .filter(one -> one.filter().equals(filter))
                        .flatMap(one -> one.flows().stream())
                        .forEach(flow -> connection.expect(flow, false));
            }
            session.subscribed(filter, observer.mayRefuse() ? 0 : granted);
            observer.connection(id, isGranted ? "subscribed" : "refused", "filter", filter, "code", granted);
        }

        @Override
        public void acknowledged(Publish message) {
            checker.acknowledged(message.stamp().flow(), message.stamp().sequence());
            timings.record(message.stamp().dueNanos(), Phase::acknowledged);
            observer.message(id, "acknowledged", message.stamp());
            publish();
        }

        @Override
        public void withdrawn(Publish message, String reason) {
            checker.withdrawn(message.stamp().flow());
            withdrawals.increment();
            observer.connection(id, "withdrawn", "message", message.stamp().toString(), "reason", reason);
        }

        @Override
        public void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {
            boolean whole = payload.readableBytes() == settings.payloadBytes();
            Stamp stamp = Stamp.ofRun(payload, run);
            Receiver receiving = receiver;
            if (stamp == null || !whole || receiving == null) {
                checker.foreign();
                return;
            }
            if (retained != settings.retain()) {
                violated("a wrong RETAIN flag [MQTT-3.3.1-8, MQTT-3.3.1-9]");
            }
            if (qos == 1) {
                observer.arrivedAtQos1(id, stamp, packetId, dup);
            }
            if (receiving.arrived(stamp.flow(), stamp.sequence(), qos, dup)) {
                timings.record(stamp.dueNanos(), Phase::endToEnd);
                observer.message(id, "delivered", stamp);
            } else if (settings.retain()) {
                violated("a repeated or unknown retained message");
            }
        }

        @Override
        public void completed(int packetId) {
            observer.completed(id, packetId);
        }

        @Override
        public void answered(long askedNanos) {
            observer.answered(id, askedNanos);
        }

        @Override
        public void violated(String how) {
            session.violated(how);
            observer.connection(id, "violated: " + how);
        }
    }
}
