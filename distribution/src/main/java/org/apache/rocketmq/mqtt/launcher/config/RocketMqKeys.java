// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.apache.rocketmq.mqtt.launcher.config.ConfigFile.SERVICE;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.mqtt.ds.send.BrokerChoice;

/** How the gateway connects to RocketMQ, and how it stores messages there. */
final class RocketMqKeys {
    private RocketMqKeys() {}

    static final KeySection CLUSTER = new KeySection(SERVICE, "RocketMQ cluster");
    static final Key<List<String>> NAME_SERVERS = CLUSTER.key("NAMESRV_ADDR", "127.0.0.1:9876", Syntax.addresses())
            .describe("Addresses of the RocketMQ name servers.");
    static final Key<String> CLUSTER_NAME = CLUSTER.key("rocketmqCluster", "", Syntax.anyText())
            .describe("RocketMQ cluster to use, needed only if the name servers know several.");
    static final Key<String> ACCESS_KEY = CLUSTER.key("rocketmqAccessKey", "", Syntax.anyText())
            .describe("User name of the gateway, if RocketMQ has access control.");
    static final Key<String> SECRET_KEY =
            CLUSTER.secret("rocketmqSecretKey", Syntax.anyText()).describe("Password of that user.");
    static final Key<Duration> NAME_SERVER_TIMEOUT = CLUSTER.key(
                    "nameServerTimeoutMs", "10000", Syntax.millis(0, 600_000))
            .describe("How long the gateway waits at start for a name server to answer.");
    static final Key<Boolean> ANY_VERSION = CLUSTER.key("rocketmqAnyVersion", "false", Syntax.flag())
            .describe("Whether the gateway starts beside RocketMQ 5.0.0 to 5.1.4, which lose acknowledged messages.");
    static final Key<Duration> REFRESH_INTERVAL = CLUSTER.key("refreshIntervalMs", "5000", Syntax.millis(100, 600_000))
            .describe("How often the gateway asks the name servers for brokers and topics.");

    static final KeySection TOPICS = new KeySection(SERVICE, "Topics in RocketMQ");
    static final Key<String> DEFAULT_PARENT_TOPIC = TOPICS.key("defaultParentTopic", "MQTT_DEFAULT", Syntax.topic())
            .describe("Stores messages if the first level of their MQTT topic has no RocketMQ topic.");
    static final Key<Boolean> SKIP_LEADING_SLASH = TOPICS.key("skipLeadingSlash", "true", Syntax.flag())
            .describe(
                    "Whether `/a/b` is stored in the RocketMQ topic `a`, like `a/b`; false: in `defaultParentTopic`.");
    static final Key<Boolean> AUTO_CREATE_TOPICS = TOPICS.key("autoCreateTopics", "true", Syntax.flag())
            .describe("Whether the gateway creates missing RocketMQ topics.");
    static final Key<Integer> MAX_NUMBERED_TOPICS = TOPICS.key("maxNumberedTopics", "20", Syntax.number(0, 1000))
            .describe(
                    "Topics that gateways create for one series of first levels with digits, such as `plant1`, `plant2`. Set 0 if these are serial numbers.");
    static final Key<Integer> TOPIC_QUEUES = TOPICS.key("topicQueues", "4", Syntax.number(1, 1024))
            .describe("Queues on each broker for a topic that the gateway creates.");
    static final Key<Set<String>> FEED_TOPICS = TOPICS.key("feedTopics", "", Syntax.topics())
            .describe(
                    "RocketMQ topics from which backend services reach single clients and any MQTT topic; empty: all.");
    static final Key<String> DISPATCH_TOPIC = TOPICS.key("dispatchTopic", "MQTT_DISPATCH", Syntax.topic())
            .describe("Internal topic for messages that are read only from light queues.");
    static final Key<String> NOTIFY_RETRY_TOPIC = TOPICS.key(
                    "eventNotifyRetryTopic", "MQTT_NOTIFY_RETRY", Syntax.topic())
            .describe(
                    "Internal topic for notifications to gateways that cannot be reached directly, and for route requests.");
    static final Key<String> CLIENT_RETRY_TOPIC = TOPICS.key("clientRetryTopic", "MQTT_CLIENT_RETRY", Syntax.topic())
            .describe("Internal topic for messages that clients did not acknowledge.");

    static final KeySection STORAGE = new KeySection(SERVICE, "Storing and reading messages");
    static final Key<Duration> STORE_TIMEOUT = STORAGE.key("storeTimeoutMs", "10000", Syntax.millis(0, 600_000))
            .describe("How long the gateway tries to store a message before it disconnects the publisher.");
    static final Key<Duration> SEND_TIMEOUT = STORAGE.key("sendTimeoutMs", "3000", Syntax.millis(100, 60_000))
            .describe("How long one attempt to store a message may take.");
    static final Key<Boolean> WAIT_FOR_SLAVE = STORAGE.key("waitForSlave", "false", Syntax.flag())
            .describe(
                    "Whether a message is acknowledged only after a slave has stored it too. That covers a gateway that fails together with the master. Each master then needs a slave.");
    static final Key<Boolean> DELIVER_FROM_MEMORY = STORAGE.key("deliverFromMemory", "true", Syntax.flag())
            .describe("Whether subscribers get new messages from memory, before they are read back from RocketMQ.");
    static final Key<String> BROKER_BY = STORAGE.key(
                    "brokerBy", "firstLevel", Syntax.oneOf("firstLevel", "device", "publisher", "topic"))
            .describe(
                    "With several brokers: which messages share a broker, and so keep their order. See docs/guides/messages.md.");
    static final Key<BrokerChoice> DEVICE_LEVEL = STORAGE.key("deviceLevel", "2", Syntax.deviceLevels())
            .describe(
                    "With `brokerBy=device`: the level of a topic that names its device. `2,spBv1.0:4` sets another one for the first level `spBv1.0`.");
    static final Key<String> QUEUE_BY = STORAGE.key("queueBy", "topic", Syntax.oneOf("topic", "publisher"))
            .describe(
                    "Which messages share a RocketMQ queue, and so reach its consumers in order. See docs/guides/messages.md.");
    static final Key<Boolean> CLIENT_ID_AS_KEY = STORAGE.key("clientIdAsKey", "false", Syntax.flag())
            .describe(
                    "Whether RocketMQ's tools find the messages of a client with its ID as the key. Each message then takes two entries in the broker's index files instead of one.");
    static final Key<Integer> MAX_FILE_LIGHT_QUEUES = STORAGE.key(
                    "maxFileLightQueues", "15000", Syntax.number(1, 10_000_000))
            .describe(
                    "Light queues that a broker can hold if it keeps each in a file. Keep it at least 5,000 below the broker's `ulimit -n` and `vm.max_map_count`.");
    static final Key<Integer> MAX_ROCKSDB_LIGHT_QUEUES = STORAGE.key(
                    "maxRocksDbLightQueues", "1000000", Syntax.number(0, 1_000_000_000))
            .describe(
                    "Names of light queues at a broker with RocksDB, which needs up to 1.6 kB of heap for each; 0: no limit. The embedded broker needs no such limit. When half are used, filters share the other half for good. An existing installation gets the default only while less than a quarter is used: see docs/start/existing-cluster.md.");
    static final Key<Duration> PULL_HOLD = STORAGE.key("pullHoldMs", "5000", Syntax.millis(100, 30_000))
            .describe("How long a broker may hold a pull request while there is no new message.");
    static final Key<Long> WINDOW_MEMORY = STORAGE.key("windowMemoryBytes", "0", Syntax.bytes(1 << 16))
            .describe(
                    "Budget for all messages on their way to clients, raised to 32 MB if it is less; 0: one eighth of the heap.");
    static final Key<Long> PENDING_MEMORY = STORAGE.key("pendingMemoryBytes", "0", Syntax.bytes(1 << 16))
            .describe(
                    "Memory for messages that are on their way to a broker; 0: a quarter of the heap. Acknowledged messages take up to half as much again, until the broker has flushed and copied them.");

    static final KeySection TLS = new KeySection(SERVICE, "TLS to RocketMQ");
    static final Key<Boolean> TLS_ENABLED = TLS.key("rocketmqTls", "false", Syntax.flag())
            .describe("Whether the gateway uses TLS to name servers and brokers.");
    static final Key<String> TLS_TRUST = TLS.key("rocketmqTlsTrust", "", Syntax.pathOrNone())
            .describe("PEM file of the authorities that sign their certificates; empty: those that the JVM trusts.");
    static final Key<String> TLS_CERTIFICATE = TLS.key("rocketmqTlsCertificate", "", Syntax.pathOrNone())
            .describe("PEM file of the gateway's certificate, for brokers that require one.");
    static final Key<String> TLS_KEY = TLS.key("rocketmqTlsKey", "", Syntax.pathOrNone())
            .describe("PEM file of the private key for that certificate.");
}
