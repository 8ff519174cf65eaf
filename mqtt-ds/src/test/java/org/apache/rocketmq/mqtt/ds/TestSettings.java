// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.store.RetainedOrder;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.NoPeers;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SingleNode;
import org.apache.rocketmq.mqtt.ds.broker.ClusterAccess;
import org.apache.rocketmq.mqtt.ds.broker.ClusterAccess.Tls;
import org.apache.rocketmq.mqtt.ds.directory.TopicRules;
import org.apache.rocketmq.mqtt.ds.internal.Gateways;
import org.apache.rocketmq.mqtt.ds.internal.NameBudget;
import org.apache.rocketmq.mqtt.ds.internal.TopicAccess;
import org.apache.rocketmq.mqtt.ds.send.BrokerChoice;
import org.apache.rocketmq.mqtt.ds.send.ClientIdUse;

/** Builds the settings of a data server. */
public final class TestSettings {

    /** Without access control and TLS. */
    public static final ClusterAccess OPEN = new ClusterAccess("", "", "", Tls.NONE);

    public static final int MAX_FILE_LIGHT_QUEUES = 15_000;

    static final int MAX_NUMBERED_TOPICS = 100;

    private final String nameServer;
    private ClusterAccess access = OPEN;
    private boolean createsTopics = true;
    private Duration storeTimeout = Duration.ofSeconds(10);
    private Duration sweepInterval = Duration.ofSeconds(30);
    private Duration refreshInterval = Duration.ofSeconds(10);
    private boolean awaitsSlave;
    private boolean skipsSlash = true;
    private String ownPrefix = "";
    private Set<String> reservedTopics = Set.of();
    private TopicAccess topicAccess = TopicAccess.ALL;
    private int maxFileLightQueues = MAX_FILE_LIGHT_QUEUES;
    private BrokerChoice brokerChoice = BrokerChoice.FIRST_LEVEL;
    private ClientIdUse clientIdUse = ClientIdUse.NONE;

    public TestSettings(String nameServer) {
        this.nameServer = nameServer;
    }

    TestSettings access(ClusterAccess changed) {
        access = changed;
        return this;
    }

    TestSettings topicAccess(TopicAccess changed) {
        topicAccess = changed;
        return this;
    }

    /** Also reserves the topic {@code events} there. */
    TestSettings ownTopicsIn(String namespace) {
        ownPrefix = namespace + "%";
        reservedTopics = Set.of(ownPrefix + "events");
        return this;
    }

    TestSettings withoutTopicCreation() {
        createsTopics = false;
        return this;
    }

    TestSettings withSlashesInDefaultTopic() {
        skipsSlash = false;
        return this;
    }

    TestSettings storeTimeout(Duration changed) {
        storeTimeout = changed;
        return this;
    }

    TestSettings sweepInterval(Duration changed) {
        sweepInterval = changed;
        return this;
    }

    TestSettings refreshInterval(Duration changed) {
        refreshInterval = changed;
        return this;
    }

    TestSettings maxFileLightQueues(int changed) {
        maxFileLightQueues = changed;
        return this;
    }

    TestSettings brokerChoice(BrokerChoice changed) {
        brokerChoice = changed;
        return this;
    }

    public TestSettings clientIdUse(ClientIdUse changed) {
        clientIdUse = changed;
        return this;
    }

    public TestSettings awaitingSlave() {
        awaitsSlave = true;
        return this;
    }

    /** With one consume queue for each new topic, and room for more topics than a test names. */
    public static TopicRules topicRules(boolean autoCreate) {
        return new TopicRules(autoCreate, 1, 1_000, Set.of(), Duration.ofSeconds(5));
    }

    /** The metadata of a single node. */
    static DataServer.Metadata singleNode(RouteTable routes, Bookmarks bookmarks, RetainedStore retained) {
        SingleNode node = new SingleNode("alone");
        return new DataServer.Metadata(
                routes, bookmarks, new RetainedOrder(retained, Host.system()), new Gateways(node, new NoPeers(), node));
    }

    public StoreSettings build() {
        return new StoreSettings(
                List.of(nameServer),
                access,
                ownPrefix + "MQTT_DEFAULT",
                ownPrefix + "MQTT_DISPATCH",
                ownPrefix + "MQTT_CLIENT_RETRY",
                ownPrefix + "MQTT_NOTIFY_RETRY",
                reservedTopics,
                createsTopics,
                4,
                Set.of(),
                Duration.ofSeconds(3),
                storeTimeout,
                Duration.ofSeconds(5),
                Runtime.getRuntime().maxMemory() / 8,
                Runtime.getRuntime().maxMemory() / 8,
                sweepInterval,
                refreshInterval,
                awaitsSlave,
                true,
                brokerChoice,
                maxFileLightQueues,
                false,
                skipsSlash,
                MAX_NUMBERED_TOPICS,
                topicAccess,
                clientIdUse,
                NameBudget.NONE);
    }
}
