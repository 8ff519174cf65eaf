// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCapabilities;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.broker.TopicRecords;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class OperatorDecisionsTest {

    private static final String TOPIC = "plant";

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final CountingMeters meters = new CountingMeters();
    private final ScriptedServer server = new ScriptedServer().endsAt(100);
    private final InMemoryCluster gateways = new InMemoryCluster();
    private final Cluster cluster = TestClusters.of(
            List.of(server.address()),
            TestSettings.OPEN,
            new InMemoryMetadata(new InMemoryRoutes()),
            scheduler,
            meters);
    private final OperatorDecisions decisions = new OperatorDecisions(
            cluster,
            new ParentTopics("default", Set.of(), Set.of(), () -> true),
            new TopicDirectory(cluster, TestSettings.topicRules(false), "default", Set.of("default"), meters),
            gateways.join("new"),
            false);

    @BeforeEach
    void connect() throws Exception {
        Map<String, String> masters = Map.of("broker-a", server.address());
        server.lists(masters).routes(masters);
        done(cluster.start(60_000));
    }

    @AfterEach
    void close() {
        cluster.close();
        server.close();
        scheduler.close();
    }

    @Test
    void bringsOnlyWhenTheUpgradeIsFinished() throws Exception {
        gateways.join("old", EnumSet.range(Feature.REFERENCES, Feature.FORMAT_6));

        assertRefused(decisions.openAndBring(TOPIC), Feature.NOT_YET);

        gateways.kill("old");
        done(decisions.openAndBring(TOPIC));
        assertThat(stored().opened()).containsExactly(TOPIC);
        assertThat(stored().toBring()).containsExactly(TOPIC);
    }

    @Test
    void closesOnlyWhenTheUpgradeIsFinished() throws Exception {
        gateways.join("old", EnumSet.range(Feature.REFERENCES, Feature.FORMAT_6));

        assertRefused(decisions.close(TOPIC), Feature.NOT_YET);
        done(decisions.open(TOPIC));

        gateways.kill("old");
        done(decisions.close(TOPIC));
        assertThat(stored().closed()).containsExactly(TOPIC);
    }

    @Test
    void aCompactionTopicTakesNoCopiesButCanBeOpenedAndClosed() throws Exception {
        TopicConfig compacted = new TopicConfig(TOPIC);
        compacted.setAttributes(Map.of("cleanup.policy", "COMPACTION"));
        server.answers(RequestCode.GET_TOPIC_CONFIG, request -> {
            RemotingCommand response = ScriptedServer.code(ResponseCode.SUCCESS, "");
            response.setBody(RemotingSerializable.encode(compacted));
            return response;
        });
        Brokers.changeCapabilities(
                Objects.requireNonNull(cluster.broker("broker-a")),
                now -> new BrokerCapabilities("5.5.0", List.of(), true, true, false, now.sends()));

        assertRefused(decisions.openAndBring(TOPIC), "a compaction topic");

        done(decisions.open(TOPIC));
        assertThat(stored().opened()).containsExactly(TOPIC);
        done(decisions.close(TOPIC));
        assertThat(stored().closed()).containsExactly(TOPIC);
    }

    @Test
    void bringsNothingIntoAMissingTopicThatGatewaysMustNotCreate() throws Exception {
        server.answers(
                RequestCode.GET_ROUTEINFO_BY_TOPIC,
                request -> ScriptedServer.code(ResponseCode.TOPIC_NOT_EXIST, "none"));

        assertRefused(decisions.openAndBring(TOPIC), "autoCreateTopics is false");
    }

    @Test
    void theDefaultTopicIsNeitherBroughtNorClosed() throws Exception {
        assertRefused(decisions.openAndBring("default"), "the default topic");
        assertRefused(decisions.close("default"), "the default topic");
    }

    /** A refused command must store nothing. */
    private void assertRefused(CompletionStage<Void> command, String why) throws Exception {
        assertThatThrownBy(() -> done(command))
                .hasMessageContaining(why)
                .cause()
                .isInstanceOfSatisfying(
                        GatewayException.class,
                        fault -> assertThat(fault.category()).isEqualTo(Category.REFUSED));
        assertThat(stored().bookmarks()).isEmpty();
    }

    private TopicRecords stored() throws Exception {
        done(cluster.openTopics().load());
        return cluster.openTopics().records();
    }

    private static void done(CompletionStage<?> stage) throws Exception {
        stage.toCompletableFuture().get(20, SECONDS);
    }
}
