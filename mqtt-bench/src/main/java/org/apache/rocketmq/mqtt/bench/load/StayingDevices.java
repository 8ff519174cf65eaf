// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.load.ContinuityChecker.Notice;
import org.apache.rocketmq.mqtt.bench.load.DeliveryChecker.Receiver;
import org.apache.rocketmq.mqtt.bench.mqtt.ClientFleet;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/**
 * Devices with a will and a subscription, shared groups, and a watcher of wills and offline events, which all keep their
 * connections. They have each QoS, both kinds of session and both versions. Belongs to the thread of the scenario.
 */
public final class StayingDevices implements AutoCloseable {

    /** The gateways need a rule that allows this subscription. */
    public static final String OFFLINE_EVENTS = "$SYS/brokers/+/clients/+/disconnected";

    public static final List<Integer> EACH_QOS = List.of(0, 1, 2);

    /** These get half of all messages, from themselves, so that a short pause shows. */
    private static final int MOST_BUSY = 50;

    private static final int PAYLOAD_BYTES = 256;
    private static final int AT_A_TIME = 200;
    private static final int SETUP_SECONDS = 60;
    private static final int RECEIVE_MAXIMUM = 20;
    private static final int MEMBERS = 4;

    /** Some clients acknowledge late, so that they move with messages in flight. */
    private static final int DEVICE_HANDLING_MILLIS = 300;

    private static final int MEMBER_HANDLING_MILLIS = 10;

    /** The pauses in one step of a run. */
    public record Step(Pauses ofBusy, Pauses ofOthers, Pauses ofMembers) {
        Step() {
            this(new Pauses(), new Pauses(), new Pauses());
        }

        /** Of all clients. */
        public long longestMillis() {
            return Math.max(ofBusy.longestMillis(), Math.max(ofOthers.longestMillis(), ofMembers.longestMillis()));
        }
    }

    /** @param publisher number of a device */
    private record Flow(int number, String topic, int qos, int publisher) {}

    private final int run = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
    private final String prefix = "stay" + Integer.toHexString(run) + "-";
    private final MqttServers servers;
    private final int keepAliveSeconds;
    private final List<Integer> levels;
    private final ContinuityChecker checker = new ContinuityChecker();

    /** The devices come first. */
    private final List<StayingClient> clients = new ArrayList<>();

    private final StayingClient watcher;
    private final List<Flow> ofBusy = new ArrayList<>();
    private final List<Flow> ofOthers = new ArrayList<>();
    private final List<Flow> ofGroups = new ArrayList<>();
    private final LongAdder offered = new LongAdder();

    /** Messages that have not arrived, oldest first. */
    private final NavigableSet<Stamp> underway = new ConcurrentSkipListSet<>(Comparator.comparingLong(Stamp::dueNanos)
            .thenComparingInt(Stamp::flow)
            .thenComparingLong(Stamp::sequence));

    private final LongAdder delivered = new LongAdder();
    private volatile Step step = new Step();

    /** @param devices at least 24, for a busy and another one of each kind */
    public StayingDevices(MqttServers servers, int devices, int keepAliveSeconds) {
        this(servers, devices, keepAliveSeconds, EACH_QOS);
    }

    /** @param levels the QoS of the messages, in equal shares */
    public StayingDevices(MqttServers servers, int devices, int keepAliveSeconds, List<Integer> levels) {
        this.levels = levels;
        this.servers = servers;
        this.keepAliveSeconds = keepAliveSeconds;
        this.watcher = new Watcher();
        int stride = Math.max(2, devices / MOST_BUSY);
        for (int i = 0; i < devices; i++) {
            boolean busy = i % stride == 0;
            addDevice(busy, busy ? i : (i + devices / 2 + 1) % devices);
        }
        for (int qos : levels) {
            addGroup("qos" + qos, qos, false);
        }
        addGroup("ordered", levels.get(levels.size() / 2), true);
    }

    private void addDevice(boolean busy, int publisher) {
        List<Flow> flows = busy ? ofBusy : ofOthers;
        int kind = flows.size();
        Connect connect = connectOf(Integer.toString(clients.size()), kind / levels.size());
        // All runs have the same topics, because a broker never deletes their queues.
        String topics = "stay/" + clients.size() + "/";
        int qos = levels.get(kind % levels.size());
        Flow flow = new Flow(checker.deliveries.addFlow(qos, true), topics + "cmd", qos, publisher);
        flows.add(flow);
        StayingClient device = new Subscriber(
                connect,
                checker.deliveries
                        .addReceiver(connect.clientId(), connect.clean())
                        .expectAll(flow.number, 2),
                busy ? Step::ofBusy : Step::ofOthers);
        device.subscribe(busy && kind % 5 == 0 ? topics + "+" : flow.topic, 2);
        device.mqtt().handlingFor(busy && kind % 2 == 0 ? DEVICE_HANDLING_MILLIS : 0);
        clients.add(device);
    }

    /** The members together are one receiver. */
    private void addGroup(String name, int qos, boolean ordered) {
        Flow flow = new Flow(
                checker.deliveries.addFlow(qos, ordered), "stay/" + prefix + name, qos, 2 * ofGroups.size() + 1);
        ofGroups.add(flow);
        Receiver group =
                checker.deliveries.addReceiver("group " + prefix + name, false).expectAll(flow.number, 2);
        for (int i = 0; i < MEMBERS; i++) {
            StayingClient member = new Subscriber(connectOf(name + "-" + i, i), group, Step::ofMembers);
            member.subscribe((ordered ? "$oshare/" : "$share/") + prefix + name + "/" + flow.topic, 2);
            member.mqtt().handlingFor(MEMBER_HANDLING_MILLIS);
            clients.add(member);
        }
    }

    /** @param kind chooses the session and the version */
    private Connect connectOf(String name, int kind) {
        String id = prefix + name;
        Publish will = new Publish(wills() + id, 1, false, new Stamp(run, 0, 0, 0), Stamp.BYTES);
        Connect connect = servers.connect(id, keepAliveSeconds, kind % 2 == 0).withWill(will);
        return kind / 2 % 2 == 0 ? connect : connect.mqtt5(RECEIVE_MAXIMUM);
    }

    private String wills() {
        return "stay/" + prefix + "wills/";
    }

    /** Returns when all have subscribed. The watcher is last, since an attempt to connect that times out has a will. */
    public void connect() {
        ClientFleet.connect(clients, AT_A_TIME);
        watcher.subscribe(wills() + "+", 2);
        watcher.subscribe(OFFLINE_EVENTS, 2);
        ClientFleet.connect(List.of(watcher), 1);
    }

    public int connections() {
        return clients.size() + 1;
    }

    /** Leaves all but so many of the devices that are not busy without messages. To be called before the first message. */
    public void limitReceivers(int most) {
        ofOthers.subList(Math.min(most, ofOthers.size()), ofOthers.size()).clear();
    }

    /** Sends each device a message, a few at a time: a broker creates queues much more slowly than it stores messages. */
    public void createQueues() {
        for (Flow flow :
                Stream.of(ofBusy, ofGroups, ofOthers).flatMap(List::stream).toList()) {
            if (isCrowded() && !Pacer.await(SETUP_SECONDS, () -> !isCrowded())) {
                throw new IllegalStateException("the first messages do not arrive");
            }
            send(flow, System.nanoTime());
        }
    }

    private boolean isCrowded() {
        return offered.sum() - delivered.sum() >= AT_A_TIME;
    }

    /** So far. */
    public int disconnects() {
        return checker.disconnects();
    }

    /** So far, at any QoS. */
    public long repeats() {
        return checker.deliveries.repeats();
    }

    /** Of ten messages, five go to busy devices, four to the others and one to a group. Any thread may call it. */
    public void send(long index, long dueNanos) {
        long odd = index / 2;
        Flow flow = index % 2 == 0
                ? pick(ofBusy, index / 2)
                : odd % 5 == 4 ? pick(ofGroups, odd / 5) : pick(ofOthers, odd - odd / 5);
        send(flow, dueNanos);
    }

    /** All devices and groups take turns. Any thread may call it. */
    public void sendEvenly(long index, long dueNanos) {
        long turn = index % (ofBusy.size() + ofGroups.size() + ofOthers.size());
        for (List<Flow> flows : List.of(ofBusy, ofGroups, ofOthers)) {
            if (turn < flows.size()) {
                send(flows.get((int) turn), dueNanos);
                return;
            }
            turn -= flows.size();
        }
    }

    private void send(Flow flow, long dueNanos) {
        offered.increment();
        clients.get(flow.publisher).mqtt().publish(() -> next(flow, dueNanos), 1);
    }

    private static Flow pick(List<Flow> flows, long turn) {
        return flows.get((int) (turn % flows.size()));
    }

    private Publish next(Flow flow, long dueNanos) {
        Stamp stamp = new Stamp(run, flow.number, checker.deliveries.next(flow.number, System.nanoTime()), dueNanos);
        underway.add(stamp);
        return new Publish(flow.topic, flow.qos, false, stamp, PAYLOAD_BYTES);
    }

    /** Messages that arrive from now on belong to a new step. */
    public Step beginStep() {
        step = new Step();
        return step;
    }

    /** Waits, while the load goes on, until no message is more than a second late. The checker finds those that never come. */
    public void awaitCaughtUp(int mostSeconds) {
        if (!Pacer.await(mostSeconds, () -> late().isEmpty())) {
            late().clear();
        }
    }

    private Set<Stamp> late() {
        return underway.headSet(new Stamp(run, 0, 0, System.nanoTime() - TimeUnit.SECONDS.toNanos(1)));
    }

    /**
     * Waits for the last messages. Then the busy devices close their connections, which proves that they still had their
     * wills, and that the watcher would have seen others.
     */
    public void finish(int quietSeconds) {
        DeliveryChecker deliveries = checker.deliveries;
        boolean unused = Pacer.await(
                quietSeconds,
                deliveries::progress,
                () -> delivered.sum() >= offered.sum() && deliveries.unacknowledged() == 0);
        for (Flow flow : ofBusy) {
            StayingClient device = clients.get(flow.publisher);
            checker.dropped(device.id);
            ClientFleet.breakLinks(List.of(device));
        }
        unused = Pacer.await(quietSeconds, checker::noticesDue, () -> checker.noticesDue() == 0);
    }

    /** For a row of the report, after {@link #finish}. */
    public Map<String, Object> counts() {
        Map<String, Object> counts =
                Report.map("connections", connections(), "sent", offered.sum(), "delivered", delivered.sum());
        counts.putAll(checker.counts());
        return counts;
    }

    /** After {@link #finish}. */
    public List<String> faults() {
        return checker.faults();
    }

    @Override
    public void close() {
        ClientFleet.disconnect(List.of(watcher));
        ClientFleet.disconnect(clients);
    }

    private final class Subscriber extends StayingClient {
        private final Receiver receiver;
        private final Function<Step, Pauses> pauses;

        Subscriber(Connect connect, Receiver receiver, Function<Step, Pauses> pauses) {
            super(servers, clients.size(), connect, LoadClients.UNLIMITED, checker);
            this.receiver = receiver;
            this.pauses = pauses;
        }

        @Override
        public void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {
            Stamp stamp = payload.readableBytes() == PAYLOAD_BYTES ? Stamp.ofRun(payload, run) : null;
            if (stamp == null) {
                checker.deliveries.foreign();
            } else if (receiver.arrived(stamp.flow(), stamp.sequence(), qos, dup)) {
                pauses.apply(step).record(id, System.nanoTime() - stamp.dueNanos());
                underway.remove(stamp);
                delivered.increment();
            }
        }
    }

    /** It speaks MQTT 3.1.1, so that each message has its topic. */
    private final class Watcher extends StayingClient {
        Watcher() {
            super(
                    servers,
                    0,
                    servers.connect(prefix + "watcher", keepAliveSeconds, true),
                    LoadClients.UNLIMITED,
                    checker);
        }

        @Override
        public void topic(ByteBuf topic) {
            String name = topic.toString(StandardCharsets.UTF_8);
            if (name.startsWith(wills())) {
                checker.arrived(Notice.WILL, name.substring(wills().length()));
            } else if (name.contains(prefix)) {
                checker.arrived(Notice.OFFLINE_EVENT, name.substring(name.indexOf(prefix), name.lastIndexOf('/')));
            }
        }
    }
}
