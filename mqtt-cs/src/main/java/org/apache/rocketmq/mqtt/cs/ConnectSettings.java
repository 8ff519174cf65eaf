// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.time.Duration;
import java.util.List;

/**
 * Settings of the MQTT server: listeners, time-outs and limits. The launcher has the defaults, and has checked the
 * values.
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
        RestartSettings restarts) {}
