// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.apache.rocketmq.mqtt.launcher.config.ConfigFile.CONNECT;

import java.time.Duration;

/** How much one client, one address, and all clients together may use. */
final class LimitKeys {
    private LimitKeys() {}

    private static final int MANY = 100_000_000;

    static final KeySection CLIENT = new KeySection(CONNECT, "Limits for each client");
    static final Key<Integer> MAX_PACKET_SIZE = CLIENT.key(
                    "maxPacketSizeInByte", "4194304", Syntax.number(128, 268_435_460, "bytes"))
            .describe(
                    "Largest packet; RocketMQ stores at most 16 MB, and 4 MB with the broker's default `maxMessageSize`.");
    static final Key<Integer> MAX_KEEP_ALIVE = CLIENT.key("maxKeepAliveSeconds", "0", Syntax.number(0, 65_535, "s"))
            .describe("Longest keep-alive, also for clients that ask for none; 0: no limit.");
    static final Key<String> TOPIC_ALIAS_OFFER = CLIENT.key(
                    "topicAliasOffer", "auto", Syntax.oneOf("auto", "always", "mutual"))
            .describe(
                    "Which MQTT 5.0 clients may use topic aliases; `mutual`: those that accept aliases themselves; `auto`: also those with Clean Start.");
    static final Key<Integer> MAX_SUBSCRIPTIONS = CLIENT.key(
                    "maxSubscriptionsPerClient", "100000", Syntax.number(1, 1_000_000))
            .describe("Most topic filters of a client.");
    static final Key<Integer> MAX_PUBLISHES_PER_SECOND = CLIENT.key(
                    "maxPublishesPerSecond", "0", Syntax.number(0, Integer.MAX_VALUE))
            .describe("Messages that a client may publish per second before it is slowed down; 0: no limit.");
    static final Key<Integer> MAX_PUBLISH_BYTES_PER_SECOND = CLIENT.key(
                    "maxPublishBytesPerSecond", "0", Syntax.number(0, Integer.MAX_VALUE, "bytes"))
            .describe(
                    "Bytes of topics and payloads that a client may publish per second before it is slowed down; 0: no limit.");
    static final Key<Integer> MAX_UNANSWERED_PUBLISHES = CLIENT.key(
                    "maxUnansweredPublishes", "64", Syntax.number(1, 65_535))
            .describe(
                    "Requests of a client that may wait for an answer before the gateway stops reading from the client.");
    static final Key<Integer> MAX_UNANSWERED_BYTES = CLIENT.key(
                    "maxUnansweredBytes", "4194304", Syntax.number(1, Integer.MAX_VALUE, "bytes"))
            .describe("The same limit in bytes of messages.");
    static final Key<Integer> RECEIVE_MAXIMUM = CLIENT.key("receiveMaximum", "16384", Syntax.number(1, 16_384))
            .describe("Receive Maximum in the CONNACK of MQTT 5.0.");
    static final Key<Integer> MAX_TOPIC_LENGTH = CLIENT.key("maxTopicLength", "4096", Syntax.number(1, 65_535, "bytes"))
            .describe("Longest topic or topic filter, in UTF-8.");
    static final Key<Integer> MAX_TOPIC_LEVELS = CLIENT.key("maxTopicLevels", "256", Syntax.number(1, 65_536))
            .describe("Most levels of a topic or topic filter.");
    static final Key<Integer> MAX_CLIENT_ID_LENGTH = CLIENT.key(
                    "maxClientIdLength", "256", Syntax.number(23, 65_535, "bytes"))
            .describe("Longest client id, in UTF-8.");

    static final Key<Boolean> STRICT_STRINGS = CLIENT.key("strictStrings", "true", Syntax.flag())
            .describe(
                    "Whether topics and properties with control characters or non-characters, at which libmosquitto disconnects, are refused from MQTT clients and kept from them.");

    static final KeySection DELIVERY = new KeySection(CONNECT, "Delivery to clients");
    static final Key<Integer> MAX_INFLIGHT = DELIVERY.key("maxInflight", "32", Syntax.number(1, 65_535))
            .describe("Messages of QoS 1 and 2 that a client may receive before it acknowledges the first of them.");
    static final Key<Integer> MAX_BEFORE_FIRST_ANSWER = DELIVERY.key(
                    "maxMessagesBeforeFirstAnswer", "20", Syntax.number(0, 65_535))
            .describe(
                    "Messages of QoS 1 and 2 that a resumed session of MQTT 3.x gets before the answer to its first packet, such as a SUBACK; 0: no limit.");
    static final Key<Duration> RETRY_INTERVAL = DELIVERY.key("retryIntervalSeconds", "30", Syntax.seconds(1, 86_400))
            .describe(
                    "How long an MQTT 3.x client may acknowledge nothing before its messages of QoS 1 are sent again; doubles each time. "
                            + "Messages of a shared subscription go to another member after this time, with any version of MQTT.");
    static final Key<Integer> MAX_ATTEMPTS = DELIVERY.key("maxRetryTime", "15", Syntax.number(1, 1_000_000))
            .describe("How often such a message is sent before it becomes a dead letter.");
    static final Key<Duration> COMMIT_INTERVAL = DELIVERY.key("commitIntervalMs", "1000", Syntax.millis(10, 60_000))
            .describe("How often QoS 1 acknowledgements are stored; after a crash, later ones cause duplicates.");
    static final Key<Integer> WRITE_BUFFER_HIGH = DELIVERY.key(
                    "highWater", "262144", Syntax.number(1, Integer.MAX_VALUE, "bytes"))
            .describe("Size of a client's send buffer at which delivery to the client pauses.");
    static final Key<Integer> WRITE_BUFFER_LOW = DELIVERY.key(
                    "lowWater", "16384", Syntax.number(1, Integer.MAX_VALUE, "bytes"))
            .describe("Size of that buffer at which delivery continues; at most `highWater`.");

    static final Key<Boolean> MERGE_OVERLAPS = DELIVERY.key("mergeOverlappingSubscriptions", "false", Syntax.flag())
            .describe(
                    "Whether an MQTT 5.0 client gets one copy of a message that matches several of its filters, with all their Subscription Identifiers, instead of one copy for each.");

    static final Key<Duration> SHARED_GROUP_EXPIRY = DELIVERY.key(
                    "sharedGroupExpirySeconds", "86400", Syntax.seconds(1, Integer.MAX_VALUE))
            .describe("How long a shared subscription keeps its messages when no client subscribes to it.");
    static final Key<Boolean> END_EMPTY_GROUPS = DELIVERY.key("endEmptySharedGroups", "false", Syntax.flag())
            .describe(
                    "Whether a shared subscription ends, with its waiting messages, as soon as no session subscribes to it.");
    static final Key<String> SHARED_DISTRIBUTION = DELIVERY.key(
                    "sharedDistribution",
                    "free_window",
                    Syntax.oneOf("free_window", "round_robin", "random", "sticky", "hash_client", "hash_topic"))
            .describe("Which client gets the next message of a shared subscription.");

    static final KeySection CONNECTIONS = new KeySection(CONNECT, "Limits for connections");
    static final Key<Integer> MAX_CONNECTIONS =
            CONNECTIONS.key("maxConn", "100000", Syntax.number(1, MANY)).describe("Most connections at the same time.");
    static final Key<Integer> ADDRESS_CONNECTIONS = CONNECTIONS
            .key("maxConnPerAddress", "0", Syntax.number(0, MANY))
            .describe("Most connections from one address; 0: no limit.");
    static final Key<Integer> CONNECT_RATE = CONNECTIONS
            .key("maxConnectsPerSecond", "0", Syntax.number(0, 1_000_000))
            .describe("New connections per second; 0: no limit.");
    static final Key<Integer> ADDRESS_CONNECT_RATE = CONNECTIONS
            .key("maxConnectsPerSecondPerAddress", "0", Syntax.number(0, 1_000_000))
            .describe("New connections per second from one address; 0: no limit.");
    static final Key<Integer> PENDING = CONNECTIONS
            .key("maxPendingConnects", "10000", Syntax.number(0, MANY))
            .describe("Connections that may wait for their CONNACK; 0: no limit.");
    static final Key<Integer> ADDRESS_PENDING = CONNECTIONS
            .key("maxPendingConnectsPerAddress", "5000", Syntax.number(0, MANY))
            .describe("Connections from one address that may wait for their CONNACK; 0: no limit.");
    static final Key<Duration> CONNECT_TIMEOUT = CONNECTIONS
            .key("connectTimeoutMs", "10000", Syntax.millis(100, 600_000))
            .describe("How long a new connection may take until its CONNACK.");
    static final Key<Integer> FLAPS = CONNECTIONS
            .key("flapConnects", "600", Syntax.number(0, 1_000_000))
            .describe(
                    "How often a client id may connect within `flapSeconds`; 0: no limit; see docs/reference/limits.md.");
    static final Key<Duration> FLAP_WINDOW =
            CONNECTIONS.key("flapSeconds", "60", Syntax.seconds(1, 86_400)).describe("Period for `flapConnects`.");
    static final Key<Duration> FLAP_BAN = CONNECTIONS
            .key("flapBanSeconds", "60", Syntax.seconds(1, 86_400))
            .describe("How long a client id is refused (CONNACK 3) after too many connections.");
    static final Key<Integer> FAILURES = CONNECTIONS
            .key("maxAuthFailures", "100", Syntax.number(0, 1_000_000))
            .describe("Failed authentications from one address within `authFailureSeconds`; 0: no limit.");
    static final Key<Duration> FAILURE_WINDOW = CONNECTIONS
            .key("authFailureSeconds", "60", Syntax.seconds(1, 86_400))
            .describe("Period for `maxAuthFailures`.");
    static final Key<Duration> FAILURE_BAN = CONNECTIONS
            .key("authFailureBanSeconds", "60", Syntax.seconds(1, 86_400))
            .describe("How long new clients of that address are refused (CONNACK 3) after too many failures.");
    static final Key<Duration> CLOSE_TIMEOUT = CONNECTIONS
            .key("closeTimeoutMs", "10000", Syntax.millis(1, 600_000))
            .describe("How long a stop waits for unfinished requests.");
    static final Key<Integer> DRAIN_RATE = CONNECTIONS
            .key("drainPerSecond", "2000", Syntax.number(1, 1_000_000))
            .describe(
                    "Clients that a stopping gateway disconnects per second, so that they reach other gateways gradually.");

    static final KeySection OVERLOAD = new KeySection(CONNECT, "Overload");
    static final Key<Integer> DIRECT_MEMORY = OVERLOAD.key(
                    "overloadDirectMemoryPercent", "80", Syntax.number(0, 99, "%"))
            .describe(
                    "Use of direct memory that slows publishers down; halfway from there to 100 %, clients are refused; 0: ignored.");
    static final Key<Integer> HEAP = OVERLOAD.key("overloadHeapPercent", "90", Syntax.number(0, 99, "%"))
            .describe("The same for the heap, measured after a garbage collection; 0: ignored.");
    static final Key<Duration> LOOP_LAG = OVERLOAD.key("overloadLoopLagMs", "2000", Syntax.millis(0, 600_000))
            .describe("Delay of the connection threads that slows publishers down; 0: ignored.");
    static final Key<Duration> STORE_LATENCY = OVERLOAD.key("overloadStoreLatencyMs", "2000", Syntax.millis(0, 600_000))
            .describe("Time to store a message in RocketMQ that slows publishers down; 0: ignored.");
    static final Key<Duration> PAUSE = OVERLOAD.key("overloadPauseMs", "2000", Syntax.millis(1, 60_000))
            .describe("Longest pause between two packets of a publisher that is slowed down.");
    static final Key<Long> MAX_UNANSWERED_BYTES_OF_NODE = OVERLOAD.key(
                    "maxUnansweredBytesOfNode", "0", Syntax.bytes(1 << 16))
            .describe("Limit of `maxUnansweredBytes` for all clients together; 0: one eighth of the heap.");
    static final Key<Integer> EVENT_LOOPS = OVERLOAD.key("nettyWorkerThreadNum", "0", Syntax.number(0, 1_024))
            .describe("Threads for client connections; 0: one for each processor.");
}
