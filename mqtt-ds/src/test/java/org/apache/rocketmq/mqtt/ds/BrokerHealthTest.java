// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.SendCalls.Content;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.broker.TrialSends;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem.Cause;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class BrokerHealthTest {

    private static final String OWN_TOPIC = "default";

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final CountingMeters meters = new CountingMeters();
    private final ScriptedServer server = new ScriptedServer().endsAt(100);
    private final Map<String, String> masters = Map.of("broker-a", server.address());
    private volatile @Nullable QueueAddress trialQueue;
    private final Cluster cluster = TestClusters.withTrials(
            server.address(),
            new TrialSends(broker -> trialQueue, 20_000, false),
            new InMemoryMetadata(new InMemoryRoutes()),
            scheduler,
            meters);
    private final TopicDirectory topics =
            new TopicDirectory(cluster, TestSettings.topicRules(false), OWN_TOPIC, Set.of(OWN_TOPIC), meters);
    private final AtomicLong nanos = new AtomicLong();
    private final BrokerHealth health = new BrokerHealth(cluster, topics, nanos::get, meters);

    @BeforeEach
    void start() throws Exception {
        server.lists(masters).routes(masters);
        cluster.listen(health);
        done(cluster.start(60_000));
        done(topics.resolve(OWN_TOPIC));
        await().atMost(20, SECONDS).until(() -> broker().hasFirstMark());
    }

    @AfterEach
    void close() {
        cluster.close();
        server.close();
        scheduler.close();
    }

    @Test
    void namesAFullDiskUntilTheBrokerStoresATrialMessage() throws Exception {
        QueueAddress queue = new QueueAddress(broker(), OWN_TOPIC, 0);
        trialQueue = queue;
        server.answers(
                RequestCode.SEND_MESSAGE_V2,
                request -> ScriptedServer.code(
                        ResponseCode.SERVICE_NOT_AVAILABLE,
                        "the broker's disk is full [CL:  0.94 CQ:  0.94 INDEX:  0.94]"));

        done(cluster.calls().sends().send(queue, new Content(Map.of(), Payload.EMPTY), 20_000));

        assertThat(health.problems())
                .extracting(BrokerProblem::text)
                .singleElement()
                .asString()
                .contains("broker-a@", "full disk", "add space");
        assertThat(meters.gauge("mqtt_broker_problems", "cause", "disk_full")).isEqualTo(1);
        assertThat(meters.gauge("mqtt_brokers_storing")).isZero();

        server.endsAt(200).storesAt(100);
        await().atMost(20, SECONDS).until(() -> health.storing() == 1);
        assertThat(server.asked())
                .filteredOn(code -> code == RequestCode.SEND_MESSAGE_V2)
                .hasSizeGreaterThan(1);
        assertThat(causes()).doesNotContain(Cause.DISK_FULL);
    }

    @Test
    void doesNotCountABrokerWhileItDeniesTheEndOfItsLog() throws Exception {
        deny(RequestCode.GET_BROKER_RUNTIME_INFO);
        deny(RequestCode.GET_BROKER_HA_STATUS);

        await().atMost(20, SECONDS).until(() -> {
            done(cluster.commitLogs().refresh(broker()));
            return health.storing() == 0;
        });
        assertThat(health.problems().get(0).text()).contains("has no permission", "bin/mqtt.sh check");

        server.endsAt(100);
        await().atMost(20, SECONDS).until(() -> {
            done(cluster.commitLogs().refresh(broker()));
            return health.storing() == 1;
        });
    }

    @Test
    void doesNotCountABrokerWhileItDeniesAllSends() throws Exception {
        QueueAddress queue = new QueueAddress(broker(), OWN_TOPIC, 0);
        trialQueue = queue;
        deny(RequestCode.SEND_MESSAGE_V2);

        done(cluster.calls().sends().send(queue, new Content(Map.of(), Payload.EMPTY), 20_000));

        await().atMost(20, SECONDS).until(() -> health.storing() == 0);
        assertThat(health.problems().get(0).text()).contains("has no permission", "bin/mqtt.sh check");
        server.endsAt(200).storesAt(100);
        await().atMost(20, SECONDS).until(() -> health.storing() == 1);
    }

    private void deny(int code) {
        server.answers(code, request -> ScriptedServer.code(ResponseCode.NO_PERMISSION, "User:a has no permission"));
    }

    @Test
    void namesABrokerWhileItIsReadOnly() {
        server.routes(masters, "broker-a");
        topics.refresh();
        await().atMost(20, SECONDS).untilAsserted(() -> assertThat(causes()).containsExactly(Cause.READ_ONLY));
        assertThat(health.storing()).isZero();

        server.routes(masters);
        await().atMost(20, SECONDS).until(() -> {
            topics.refresh();
            return causes().isEmpty() && health.storing() == 1;
        });
    }

    @Test
    void namesALossForAnHour() {
        server.endsAt(90);
        await().atMost(20, SECONDS).until(() -> {
            done(cluster.commitLogs().refresh(broker()));
            return causes().contains(Cause.LOST_MESSAGES);
        });

        nanos.addAndGet(HOURS.toNanos(1));
        assertThat(causes()).isEmpty();
    }

    private Broker broker() {
        return Objects.requireNonNull(cluster.broker("broker-a"));
    }

    private List<Cause> causes() {
        return health.problems().stream().map(BrokerProblem::cause).toList();
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(20, SECONDS);
    }
}
