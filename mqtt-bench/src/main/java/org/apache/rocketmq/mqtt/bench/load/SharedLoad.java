// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.bench.load.DeliveryChecker.Receiver;
import org.apache.rocketmq.mqtt.bench.mqtt.ClientFleet;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.FleetClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/**
 * Publishers, and the members of one group that share all their messages, or one plain subscriber that gets them.
 * Belongs to the thread of the scenario.
 */
final class SharedLoad implements AutoCloseable {
    private final String name;
    private final String filter;
    private final int qos;
    private final int size;
    private final LoadClients publishers;
    private final DeliveryWindow window;
    private final Receiver receiver;
    private final List<Member> members;
    private final LongAdder repeated = new LongAdder();

    /** @param group number of its members; 0: a plain subscriber */
    SharedLoad(Options options, MqttServers servers, int group) {
        String prefix = options.topicPrefix("shared");
        int topics = options.number("pubs");
        boolean clean = options.number("backlog") == 0;
        name = group == 0 ? "plain subscriber" : "group of " + group;
        filter = (group == 0 ? "" : "$share/bench/") + prefix + "/+";
        qos = options.subscribeQos();
        size = options.number("size");
        DeliveryChecker checker = new DeliveryChecker((publishQos, from, to) -> group > 0, true);
        publishers = new LoadClients(
                Topology.of(prefix, topics, topics, 0, true, options.number("qos"), qos),
                new LoadClients.Settings(size, true, false),
                LoadClients.factory(servers, options.number("inflight")),
                checker);
        window = new DeliveryWindow(publishers, topics, 1, options.number("inflight"));
        receiver = checker.addReceiver(name, false);
        IntStream.range(0, topics).forEach(flow -> receiver.expectAll(flow, qos));
        members = IntStream.range(0, Math.max(1, group))
                .mapToObj(i -> new Member(servers, i, clean))
                .toList();
    }

    /** They publish nothing until they are told to. */
    LoadClients publishers() {
        return publishers;
    }

    void connectMembers() {
        ClientFleet.connect(members, members.size());
    }

    void disconnectMembers() {
        ClientFleet.disconnect(members);
    }

    /** Publishes until this moment, as fast as the messages are delivered. */
    void publishUntil(long end) {
        window.publishUntil(end);
        Pacer.parkUntil(end);
    }

    /** Messages that have arrived at any member. */
    long delivered() {
        return members.stream().mapToLong(member -> member.delivered.sum()).sum();
    }

    /** Adds the rate, the shares of the members and all faults. To be called after the last message has arrived. */
    void describe(double perSecond, Report report) {
        LongSummaryStatistics shares =
                members.stream().mapToLong(member -> member.delivered.sum()).summaryStatistics();
        Map<String, Object> row = Report.map("subscriber", name, "messages_per_second", perSecond);
        row.put("delivered", shares.getSum());
        row.put("least_of_a_member", shares.getMin());
        row.put("most_of_a_member", shares.getMax());
        report.row("shared", row);
        report.faultIf(repeated.sum(), "messages repeated to the " + name + " without a fault");
        members.stream().flatMap(member -> member.session.faults().stream()).forEach(report::fault);
        publishers.describe(report);
    }

    @Override
    public void close() {
        disconnectMembers();
        publishers.close();
    }

    /** Told by an event loop. */
    private final class Member extends FleetClient<MqttClient> {
        private final SessionChecker session;
        private final LongAdder delivered = new LongAdder();

        Member(MqttServers servers, int index, boolean clean) {
            super(publishers.clientId("member-" + index));
            Connect connect = servers.connect(id, LoadClients.KEEP_ALIVE_SECONDS, clean);
            session = new SessionChecker(connect.clientId(), clean);
            use(new MqttClient(servers, index, () -> index, () -> connect, 1, this));
            subscribe(filter, qos);
        }

        @Override
        protected void onConnected(boolean sessionPresent) {
            session.connected(sessionPresent);
        }

        @Override
        public void disconnected(String reason) {
            if (!isLeaving()) {
                violated("connection lost: " + reason);
            }
        }

        @Override
        protected void onFailed(String reason) {
            giveUp(reason);
        }

        @Override
        protected void onSubscribed(String subscription, int granted) {
            if (granted >= SessionChecker.REFUSED) {
                giveUp(filter + " was refused with code " + granted);
            }
            session.subscribed(subscription, granted);
        }

        @Override
        public void received(int packetId, int deliveredQos, boolean dup, boolean retained, ByteBuf payload) {
            if (payload.readableBytes() != size) {
                violated("a message of " + payload.readableBytes() + " bytes (expected: " + size + ")");
                return;
            }
            Stamp stamp = Stamp.read(payload);
            if (receiver.arrived(stamp.flow(), stamp.sequence(), deliveredQos, dup)) {
                publishers.timings().record(stamp.dueNanos(), Timings.Phase::endToEnd);
                delivered.increment();
                window.message(name, "delivered", stamp);
            } else {
                repeated.increment();
            }
        }

        @Override
        public void violated(String how) {
            session.violated(how);
        }
    }
}
