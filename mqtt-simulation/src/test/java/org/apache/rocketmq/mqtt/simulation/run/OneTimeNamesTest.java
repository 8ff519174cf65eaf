// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.Clients;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Profile.Protocol;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerGroup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Replication;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Client IDs, reply topics, first levels, shared groups and AMQP queues are used once, in three rounds. */
@Tag("slow")
final class OneTimeNamesTest {
    /** Of each kind, in a round. */
    private static final int NAMES = 30;

    /** These still fill in a short run. Each has a limit: see "Limits" in docs/operation/sizing.md. */
    private static final Set<String> BOUNDED = Set.of(
            "BucketFeeds.byBucket", // one entry for each bucket, like the next two
            "FedBuckets.runs",
            "QueuePlacement.allowedBuckets",
            "ConnectionLimiter.knownClients",
            "LateCopies.ranges",
            "NewLightQueues.known",
            "NewTopicStart.current", // one start point, like the next
            "NewTopicStart.next",
            "ProgressLog.pages",
            "PublishHistory.brokers",
            "RecentArrivals.young",
            "RecentBursts.bursts",
            "RecentChanges.changes",
            "BrokerSpares.spares", // for ten seconds, and within its limit
            "Shared.serials", // of PublishHistory, with the limit of its brokers
            "TopicActivity.topics",
            "TopicDirectory.missing",
            "table changes",
            "table sessions"); // the pages of ProgressLog; each session also has a row in the table of claims

    private static final Profile SERVICE = Profile.of("service", Protocol.MQTT5, 0, 0);

    enum Queues {
        IN_FILES,
        IN_BUCKETS,
        /** The broker remembers each name that a message or a request has had. */
        IN_ROCKSDB
    }

    private final World world = new World(1);
    private Cluster cluster;
    private Clients clients;

    @AfterEach
    void close() {
        world.close();
    }

    @ParameterizedTest
    @EnumSource(Queues.class)
    void leaveNothingBehind(Queues queues) throws ReflectiveOperationException {
        start(queues);

        useNames(100);
        useNames(200); // by now each gateway has met the few topics that exist
        Map<String, Integer> before = sizes(queues);
        useNames(300);
        Map<String, Integer> growth = sizes(queues);

        growth.replaceAll((name, size) -> size - before.getOrDefault(name, 0));
        if (queues == Queues.IN_ROCKSDB) {
            assertThat(growth.get("names at " + Cluster.brokerName(0))).isZero();
        }
        growth.values().removeIf(added -> added < NAMES / 3);
        growth.keySet().removeAll(BOUNDED);
        assertThat(world.failures()).isEmpty();
        assertThat(before).containsKeys("SubscribedQueues.queues", "ProgressLog.pages");
        assertThat(growth).isEmpty();
    }

    private void start(Queues queues) {
        Map<String, String> keys = Map.of(
                "maxFileLightQueues",
                queues == Queues.IN_BUCKETS ? "4" : "15000",
                "maxRocksDbLightQueues",
                "32",
                "maxNumberedTopics",
                "2",
                "sharedGroupExpirySeconds",
                "5",
                "clientEvents",
                "true");
        List<BrokerSetup> brokers = queues == Queues.IN_ROCKSDB
                ? List.of(new BrokerSetup(Flavour.V5, Replication.NONE, false, true, true))
                : List.of(BrokerSetup.plain(Flavour.V4_9), BrokerSetup.plain(Flavour.V5));
        cluster = new Cluster(world, new Variant(brokers, new TreeMap<>(keys)));
        assertThat(cluster.start()).isTrue();
        SimProcess process = cluster.clients().newProcess("clients");
        clients = new Clients(process, cluster.network().of(process), cluster.endpoints(), cluster.rocketMq()::send);
        world.runFor(Duration.ofSeconds(5));
    }

    private void useNames(int first) {
        for (int i = first; i < first + NAMES; i++) {
            visit(Profile.of("clean" + i, Protocol.MQTT3, i, 0), "a/reply/" + i, "a/reply/" + i);
            visit(Profile.of("level" + i, Protocol.MQTT5, i, 0), "reply" + i + "/#", "reply" + i + "/x");
            visit(Profile.of("member" + i, Protocol.MQTT5, i, 0), "$share/group" + i + "/b/job/" + i, "b/job/" + i);
            visit(Profile.of("amqp" + i, Protocol.AMQP, i, 0), "$share/temporary" + i + "/b/to/" + i, "b/to/" + i);
            Profile stored = new Profile("stored" + i, Protocol.MQTT5, i, 5, 10, 20, 1, 1);
            visit(stored, "b/cmd/" + i, "b/cmd/" + i, "a/p2p/" + stored.name());
            world.after(
                    Duration.ofSeconds(3),
                    () -> clients.perform(new Action.Leave(stored, Connection.End.DISCONNECTED, 100, 1)));
            world.runFor(Duration.ofMillis(100));
        }
        world.runFor(Duration.ofSeconds(80));
        assertThat(clients.history().messages)
                .filteredOn(message -> message.origin != Message.Origin.WILL)
                .noneMatch(message -> message.deliveries.isEmpty());
    }

    /** The client subscribes, gets a message for each topic, and never returns. */
    private void visit(Profile client, String filter, String... topics) {
        Content replies = new Content(List.of(topics), 1 + client.home() % 2, Content.Option.NONE, 0);
        clients.perform(new Action.Subscribe(client, filter, 2, List.of(new Action.Publish(SERVICE, replies))));
        Connection.End end = client.home() % 5 == 0 ? Connection.End.CLOSED : Connection.End.DISCONNECTED;
        world.after(Duration.ofSeconds(5), () -> clients.perform(new Action.Leave(client, end, Integer.MAX_VALUE, 0)));
    }

    /** Without buckets, the names of light queues grow until their budget is used up. */
    private Map<String, Integer> sizes(Queues queues) throws ReflectiveOperationException {
        List<Object> servers =
                new ArrayList<>(List.of(cluster.metadata(), cluster.front().server()));
        for (int i = 0; i < Cluster.GATEWAYS; i++) {
            servers.add(cluster.gateway(i).server());
        }
        Map<String, Integer> sizes = Heap.behind(servers, BOUNDED);
        cluster.metadata().rows(0).forEach((table, rows) -> sizes.put("table " + table, rows));
        Answer census = cluster.metadata().ask(new Query.LoadBookmarks("queues/")); // at most 706, and the brokers
        sizes.merge(
                "table bookmarks", -((Answer.BookmarkValues) census).values().size(), Integer::sum);
        for (BrokerGroup broker : cluster.rocketMq().brokers()) {
            broker.names().stream()
                    .filter(name -> queues == Queues.IN_ROCKSDB
                            || !name.startsWith(queues == Queues.IN_BUCKETS ? LmqNames.BUCKET : LmqNames.PREFIX))
                    .forEach(name -> sizes.merge("names at " + broker.name(), 1, Integer::sum));
        }
        return sizes;
    }
}
