// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * The clients that are connected to this node, for operators. Safe for any thread; no method blocks.
 */
public interface ConnectedClients {

    long count();

    /** The connections of these clients, in any order. Omits clients that are not connected to this node. */
    CompletionStage<List<Connection>> find(Collection<ClientId> clients);

    /**
     * Searches by user name or address, in the order of the client ids.
     *
     * @param after only clients with a greater id; empty: all
     * @param most maximum number of connections
     */
    CompletionStage<List<Connection>> search(Search search, String after, int most);

    CompletionStage<Optional<Details>> describe(ClientId client);

    /** The connections with the most waiting messages, the largest number first. Omits those without any. */
    CompletionStage<List<Connection>> behind(int most);

    /** The clients that published something in the last minute, in any order. */
    CompletionStage<List<Publisher>> publishers();

    /** Clients that subscribe to the topic, in any order. */
    CompletionStage<List<Subscriber>> subscribers(TopicName topic, int most);

    /**
     * Closes the connection of a client, which may connect again.
     *
     * @param publishesWill whether its will is published
     * @return whether the client was connected to this node
     */
    boolean disconnect(ClientId client, boolean publishesWill);

    /** Closes all connections at the rate of a stop, also new ones, until {@code isWanted} returns false. */
    void drain(BooleanSupplier isWanted);

    /** Closes the connection of a client, and deletes its session. Another node reports this as a takeover. */
    CompletionStage<Void> forget(ClientId client);

    /**
     * Moves the positions of a stored session. This ends the client's connection as {@link #forget} does, and a will that
     * waits for its delay. Messages of QoS 1 in flight before the new positions are not sent again.
     *
     * @param expirySeconds how long the session is kept, as before
     */
    CompletionStage<Void> move(ClientId client, Map<QueueName, StartPoint> positions, long expirySeconds);

    /** Like {@link #move}, but never backwards: the client may have passed the positions since they were read. */
    default CompletionStage<Void> skip(ClientId client, Map<QueueName, StartPoint> positions, long expirySeconds) {
        return move(client, positions, expirySeconds);
    }

    /**
     * A connection.
     *
     * @param epoch epoch of its claim
     * @param isStored whether its session continues after the connection
     * @param protocol version of MQTT, for example {@code 3.1.1}
     * @param inflight messages that were sent and not acknowledged
     * @param behind an estimate of the messages that wait in the light queues of the client
     */
    record Connection(
            ClientId client,
            long epoch,
            boolean isStored,
            long connectedAtMillis,
            String address,
            String user,
            String protocol,
            int keepAliveSeconds,
            int inflight,
            long behind) {}

    /** Connections must have this user name, and an address in this network; null: any. */
    record Search(@Nullable String user, @Nullable String address) {}

    /**
     * The state of a session at one moment.
     *
     * @param inflight messages that were sent and not acknowledged, in no order
     * @param sentAtMillis when they were sent, by packet id; without those that an earlier connection sent first
     */
    record Details(
            Connection connection,
            List<Subscribed> subscriptions,
            List<Delivery> inflight,
            Map<Integer, Long> sentAtMillis,
            Map<QueueName, QueuePosition> positions) {

        public Details(Connection connection, List<Subscribed> subscriptions, List<Delivery> inflight) {
            this(connection, subscriptions, inflight, Map.of(), Map.of());
        }
    }

    /** @param behind an estimate of the waiting messages; -1 for a shared subscription, whose members have no messages of their own */
    record Subscribed(TopicFilter filter, Qos qos, long behind, SubscriptionOptions options) {}

    /** How much a client published in the last minute, as an average. The bytes are those of topics and payloads. */
    record Publisher(ClientId client, double messagesPerSecond, double bytesPerSecond) {}

    record Subscriber(ClientId client, TopicFilter filter, Qos qos) {}
}
