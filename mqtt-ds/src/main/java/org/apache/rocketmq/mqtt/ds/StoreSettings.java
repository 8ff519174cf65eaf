// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.rocketmq.mqtt.ds.broker.ClusterAccess;
import org.apache.rocketmq.mqtt.ds.directory.TopicRules;
import org.apache.rocketmq.mqtt.ds.internal.NameBudget;
import org.apache.rocketmq.mqtt.ds.internal.TopicAccess;
import org.apache.rocketmq.mqtt.ds.read.ReadSettings;
import org.apache.rocketmq.mqtt.ds.send.BrokerChoice;
import org.apache.rocketmq.mqtt.ds.send.ClientIdUse;
import org.apache.rocketmq.mqtt.ds.send.SendSettings;

/**
 * Settings of the data server.
 *
 * @param nameServers {@code host:port} each, at least one
 * @param defaultParentTopic RocketMQ topic for MQTT topics whose first level is not a valid RocketMQ topic name
 * @param dispatchTopic RocketMQ topic for messages that are only read from light queues: copies if a message has more
 *     light queues than it can name, and copies of backend messages for light queues that the service did not name
 * @param retryTopic RocketMQ topic for messages that clients did not acknowledge
 * @param notifyRetryTopic RocketMQ topic for notices to gateway nodes without a connection to this node
 * @param reservedTopics RocketMQ topics to which devices cannot publish
 * @param topicQueues number of consume queues of a created topic on each broker
 * @param feedTopics RocketMQ topics that are read without subscriptions; empty for all topics
 * @param storeTimeout how long to retry a message before its publisher receives an error
 * @param pullHold how long a broker may hold a pull
 * @param windowMemory limit of the messages kept in memory for subscribers, in bytes
 * @param pendingMemory limit of the messages that are being stored, in bytes
 * @param sweepInterval how often to check idle light queues for missed messages
 * @param refreshInterval how often to ask the name server for brokers and topics
 * @param awaitSlave whether to acknowledge a message only when a slave has it, too
 * @param deliverFromMemory whether subscribers get messages before they are read back from the broker
 * @param brokerChoice which messages are stored on the same broker
 * @param maxFileLightQueues budget of a broker that keeps each light queue in a file
 * @param hasPrivateP2p whether a message that addresses one client is kept from subscribers
 * @param skipsLeadingSlash whether {@code /a/b} is stored in {@code a}, and not in the default topic
 * @param maxNumberedTopics limit of the created topics in one series of names with digits
 */
public record StoreSettings(
        List<String> nameServers,
        ClusterAccess access,
        String defaultParentTopic,
        String dispatchTopic,
        String retryTopic,
        String notifyRetryTopic,
        Set<String> reservedTopics,
        boolean autoCreateTopics,
        int topicQueues,
        Set<String> feedTopics,
        Duration sendTimeout,
        Duration storeTimeout,
        Duration pullHold,
        long windowMemory,
        long pendingMemory,
        Duration sweepInterval,
        Duration refreshInterval,
        boolean awaitSlave,
        boolean deliverFromMemory,
        BrokerChoice brokerChoice,
        int maxFileLightQueues,
        boolean hasPrivateP2p,
        boolean skipsLeadingSlash,
        int maxNumberedTopics,
        TopicAccess topicAccess,
        ClientIdUse clientIdUse,
        NameBudget nameBudget) {

    /** Bytes of a message that brokers can take. */
    public static final int LARGEST_MESSAGE = SendSettings.LARGEST_MESSAGE;

    public StoreSettings {
        nameServers = List.copyOf(nameServers);
        reservedTopics = Collections.unmodifiableSet(new TreeSet<>(reservedTopics));
        feedTopics = Collections.unmodifiableSet(new TreeSet<>(feedTopics));
        if (nameServers.isEmpty()) {
            throw new IllegalArgumentException("nameServers: none (expected: at least one host:port)");
        }
        atLeast("topicQueues", topicQueues, 1);
        atLeast("maxNumberedTopics", maxNumberedTopics, 0);
        atLeast("maxFileLightQueues", maxFileLightQueues, 1);
        atLeast("sendTimeout in ms", sendTimeout.toMillis(), 1);
        atLeast("storeTimeout in ms", storeTimeout.toMillis(), 0);
        atLeast("pullHold in ms", pullHold.toMillis(), 1);
        atLeast("windowMemory in bytes", windowMemory, 1 << 16);
        atLeast("pendingMemory in bytes", pendingMemory, 1 << 16);
        atLeast("sweepInterval in ms", sweepInterval.toMillis(), 1);
        atLeast("refreshInterval in ms", refreshInterval.toMillis(), 1);
    }

    private static void atLeast(String name, long value, long least) {
        if (value < least) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: >= " + least + ")");
        }
    }

    public SendSettings forSending() {
        return new SendSettings(
                dispatchTopic,
                retryTopic,
                notifyRetryTopic,
                sendTimeout,
                storeTimeout,
                pendingMemory,
                awaitSlave,
                deliverFromMemory,
                brokerChoice,
                clientIdUse);
    }

    /** The topics without which the gateway does not start. */
    public List<String> ownTopics() {
        return List.of(dispatchTopic, retryTopic, notifyRetryTopic, defaultParentTopic);
    }

    /** Includes the topics that other keys name. {@code ParentTopics} keeps devices from the reserved ones. */
    public TopicAccess namedTopics() {
        return topicAccess.alsoOpen(ownTopics()).alsoOpen(reservedTopics).alsoOpen(feedTopics);
    }

    TopicRules forTopics() {
        return new TopicRules(
                autoCreateTopics, topicQueues, maxNumberedTopics, reservedTopics, storeTimeout.dividedBy(2));
    }

    ReadSettings forReading() {
        return new ReadSettings(dispatchTopic, notifyRetryTopic, pullHold, windowMemory);
    }
}
