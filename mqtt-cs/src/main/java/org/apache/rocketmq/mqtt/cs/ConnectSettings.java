// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.cs.share.Distribution;

/**
 * Settings of the MQTT server: listeners, time-outs and limits. {@link #builder} has a default for each of them. The
 * launcher has checked the values.
 *
 * @param listeners at least one; their names must be unique
 * @param eventLoops number of threads that serve connections
 * @param maxConnections the server closes further connections at once
 * @param connectTimeout from accepting a connection to its CONNACK
 * @param closeTimeout how long {@code close} waits for requests in progress
 * @param drainPerSecond connections closed per second when the gateway stops, so that the clients do not reconnect to
 *     the other nodes all at once; more if the close time-out is too short for this rate
 * @param metadataTimeout how long an UNSUBSCRIBE waits for the metadata before the connection is closed; a
 *     SUBSCRIBE waits five times as long
 * @param takeoverTimeout how long a takeover waits for the last messages and changes of the old connection
 * @param sessionExpiry how long the metadata keeps the session of a client that is away
 * @param sharedGroupExpiry how long a group with a shared subscription keeps its position without members, unless the
 *     session of a member is stored longer
 * @param sharedDistribution how such a group chooses the member for a message
 * @param serverReference other gateways, {@code host:port} separated by spaces, to which MQTT 5.0 clients are referred
 *     when this one stops; empty: none
 * @param maxKeepAliveSeconds longest keep-alive, also for clients that ask for none; 0: unlimited
 * @param maxPacketSize largest packet from a client, in bytes
 * @param maxUnansweredPublishes unanswered requests of one client, after which the server stops reading from it
 * @param maxUnansweredBytes the same limit in message bytes
 * @param maxUnansweredBytesOfNode the same limit in message bytes for all clients together
 * @param maxInflight unacknowledged messages of QoS 1 and 2 to one client
 * @param maxSubscriptionsPerClient topic filters of one client
 * @param writeBufferHigh bytes waiting for a client's socket at which delivery pauses
 * @param writeBufferLow bytes waiting for a client's socket at which delivery resumes; at most writeBufferHigh
 * @param commitInterval how often a persistent session stores its delivery progress; after a crash, messages of this
 *     interval are delivered again at QoS 1
 * @param retryAfter how long a connected client may leave a message of QoS 1 unacknowledged before it moves to the
 *     retry queue (up to twice this time), and the first pause before it is sent again
 * @param maxAttempts how often such a message is sent before it becomes a dead letter
 * @param retryMin first pause after a failed read of a queue; each further pause is twice as long
 * @param retryMax longest pause after a failed read of a queue
 * @param hasStatistics whether gateways publish figures of the cluster, so that clients cannot
 */
public record ConnectSettings(
        List<Listener> listeners,
        int eventLoops,
        int maxConnections,
        Duration connectTimeout,
        Duration closeTimeout,
        int drainPerSecond,
        Duration metadataTimeout,
        Duration takeoverTimeout,
        Duration sessionExpiry,
        Duration sharedGroupExpiry,
        Distribution sharedDistribution,
        String serverReference,
        int maxKeepAliveSeconds,
        int maxPacketSize,
        int maxUnansweredPublishes,
        int maxUnansweredBytes,
        long maxUnansweredBytesOfNode,
        int maxInflight,
        int maxSubscriptionsPerClient,
        ClientLimits clientLimits,
        int writeBufferHigh,
        int writeBufferLow,
        Duration commitInterval,
        Duration retryAfter,
        int maxAttempts,
        Duration retryMin,
        Duration retryMax,
        ConnectionLimits connectionLimits,
        OverloadSettings overload,
        boolean hasStatistics,
        ProtocolOptions protocol,
        RestartSettings restarts) {

    public static Builder builder() {
        return new Builder();
    }

    /** The values of new settings; each field has its default until it is changed. Not thread-safe. */
    public static final class Builder {
        public List<Listener> listeners = List.of(Listener.tcp("mqtt", "0.0.0.0", 1883));
        public int eventLoops = Runtime.getRuntime().availableProcessors();
        public int maxConnections = 100_000;
        public Duration connectTimeout = Duration.ofSeconds(10);
        public Duration closeTimeout = Duration.ofSeconds(10);
        public int drainPerSecond = 2_000;
        public Duration metadataTimeout = Duration.ofSeconds(4);
        public Duration takeoverTimeout = Duration.ofSeconds(1);
        public Duration sessionExpiry = Duration.ofDays(7);
        public Duration sharedGroupExpiry = Duration.ofDays(1);
        public Distribution sharedDistribution = Distribution.FREE_WINDOW;
        public String serverReference = "";
        public int maxKeepAliveSeconds;
        public int maxPacketSize = 4 << 20;
        public int maxUnansweredPublishes = 64;
        public int maxUnansweredBytes = 4 << 20;
        public long maxUnansweredBytesOfNode = Runtime.getRuntime().maxMemory() / 8;
        public int maxInflight = 32;
        public int maxSubscriptionsPerClient = 100_000;
        public ClientLimits clientLimits = ClientLimits.DEFAULTS;
        public int writeBufferHigh = 262_144;
        public int writeBufferLow = 16_384;
        public Duration commitInterval = Duration.ofSeconds(1);
        public Duration retryAfter = Duration.ofSeconds(30);
        public int maxAttempts = 15;
        public Duration retryMin = Duration.ofMillis(100);
        public Duration retryMax = Duration.ofSeconds(5);
        public ConnectionLimits connectionLimits = ConnectionLimits.DEFAULT;
        public OverloadSettings overload = OverloadSettings.DEFAULT;
        public boolean hasStatistics = true;
        public ProtocolOptions protocol = ProtocolOptions.DEFAULT;
        public RestartSettings restarts = RestartSettings.DEFAULT;

        private Builder() {}

        public Builder with(Consumer<Builder> changes) {
            changes.accept(this);
            return this;
        }

        public ConnectSettings build() {
            return new ConnectSettings(
                    listeners,
                    eventLoops,
                    maxConnections,
                    connectTimeout,
                    closeTimeout,
                    drainPerSecond,
                    metadataTimeout,
                    takeoverTimeout,
                    sessionExpiry,
                    sharedGroupExpiry,
                    sharedDistribution,
                    serverReference,
                    maxKeepAliveSeconds,
                    maxPacketSize,
                    maxUnansweredPublishes,
                    maxUnansweredBytes,
                    maxUnansweredBytesOfNode,
                    maxInflight,
                    maxSubscriptionsPerClient,
                    clientLimits,
                    writeBufferHigh,
                    writeBufferLow,
                    commitInterval,
                    retryAfter,
                    maxAttempts,
                    retryMin,
                    retryMax,
                    connectionLimits,
                    overload,
                    hasStatistics,
                    protocol,
                    restarts);
        }
    }
}
