// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.Clients;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.history.Connection.End;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Profile.Protocol;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a device with a persistent session and a will costs the metadata. {@code bench.sh meta-load} sends the same. */
final class MetadataRequestsTest {
    private static final Profile DEVICE = new Profile("device", Protocol.MQTT3, 0, Profile.LASTING, 60, 20, 1, 0);
    private static final Profile BACKEND = Profile.of("backend", Protocol.MQTT5, 2, 0);
    private static final Action SUBSCRIBE = new Action.Subscribe(DEVICE, "a/1/cmd", 2, List.of());

    /** Longer than the grace time of a route. */
    private static final Duration STEP = Duration.ofSeconds(7);

    /** Timers cause these, however many devices there are. */
    private static final Set<String> PERIODIC =
            Set.of("RenewNode", "SaveBookmarksIf", "SaveOfDuty", "LoadBookmarks", "ReadAccessLog", "ListClients");

    private final World world = new World(1);
    private final Cluster cluster = new Cluster(world, Variant.plain());
    private Clients clients;

    @BeforeEach
    void start() {
        assertThat(cluster.start()).isTrue();
        SimProcess process = cluster.clients().newProcess("clients");
        clients = new Clients(process, cluster.network().of(process), cluster.endpoints(), cluster.rocketMq()::send);
        clients.perform(new Action.Subscribe(BACKEND, "a/+/up", 1, List.of()));
        clients.perform(new Action.Connect(DEVICE));
        world.runFor(STEP);
        assertThat(requestsOf(SUBSCRIBE)).containsExactly("Subscribe", "FindRetainedTopics");
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void aReconnect() {
        assertThat(requestsOf(new Action.Leave(DEVICE, End.CLOSED, 8_000, 1)))
                .containsExactly("EndSession", "RemoveRoutes", "WillPublished");
        assertThat(requestsOf()).containsExactly("ClaimSession");
        assertThat(requestsOf(SUBSCRIBE)).containsExactly("FindRetainedTopics");

        assertThat(requestsOf(new Action.Leave(DEVICE, End.REPLACED, 100, 1)))
                .containsExactly("ClaimSession", "ReleaseSession", "RemoveRoutes", "WillPublished", "FindDueWill");
        assertThat(requestsOf(new Action.Leave(DEVICE, End.DISCONNECTED, 8_000, 1)))
                .containsExactly("DiscardWill", "ReleaseSession", "RemoveRoutes");
    }

    @Test
    void messagesOfQos2() {
        Action telemetry = new Action.Publish(DEVICE, Content.of("a/1/up", 2));
        assertThat(requestsOf(telemetry)).containsExactly("WriteProgress", "WriteProgress");
        assertThat(requestsOf(telemetry)).containsExactly("WriteProgress", "WriteProgress");
        assertThat(requestsOf(telemetry)).containsExactly("WriteProgress"); // its packet id is reserved

        // before PUBLISH, before PUBREL, and with the next commit after PUBCOMP
        Action command = new Action.Publish(BACKEND, Content.of("a/1/cmd", 2));
        assertThat(requestsOf(command)).containsExactly("WriteProgress", "WriteProgress", "WriteProgress");
        assertThat(requestsOf(command)).containsExactly("WriteProgress", "WriteProgress", "WriteProgress");
        assertThat(requestsOf(command)).containsExactly("WriteProgress", "WriteProgress"); // its packet id is reserved
        assertThat(requestsOf(command)).containsExactly("WriteProgress", "WriteProgress");
    }

    /** The commands and then the queries, each by name. */
    private List<String> requestsOf(Action... actions) {
        Map<String, Long> before = cluster.counts().all();
        List.of(actions).forEach(clients::perform);
        world.runFor(STEP);
        List<String> requests = new ArrayList<>();
        cluster.counts().all().forEach((counter, count) -> {
            String kind = counter.replaceFirst("^mqtt_meta_(commands|queries) kind ", "");
            if (!kind.equals(counter) && !PERIODIC.contains(kind)) {
                requests.addAll(Collections.nCopies((int) (count - before.getOrDefault(counter, 0L)), kind));
            }
        });
        return requests;
    }
}
