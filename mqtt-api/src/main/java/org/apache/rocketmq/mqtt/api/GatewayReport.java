// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state of a gateway, as it describes itself. Of an unreached one, only name, host, state and reason are known.
 *
 * @param host where it runs, as other gateways know it; null if there are none
 * @param state ready, notReady, draining; or unreached, which other gateways say of it
 * @param reason why the state is not ready
 * @param addresses where clients connect
 * @param outage why clients cannot publish now; null if they can
 * @param problems what an operator should correct
 * @param brokerProblems the problems that have a known cause
 * @param metadataProblems the problems that concern the metadata
 * @param warnings about other things
 * @param counters totals since the start, by the name of the metric
 * @param compatibleWith the value of that key, which holds an upgrade open; null for {@code none}
 */
public record GatewayReport(
        String name,
        @Nullable String host,
        String state,
        @Nullable String reason,
        @Nullable String version,
        @Nullable Instant startedAt,
        @Nullable List<String> addresses,
        @Nullable Long connections,
        @Nullable String outage,
        @Nullable List<String> problems,
        @Nullable List<BrokerProblem> brokerProblems,
        @Nullable List<String> metadataProblems,
        @Nullable List<Warning> warnings,
        @Nullable Map<String, Double> counters,
        @Nullable Connects connects,
        @Nullable String compatibleWith) {

    /**
     * @param waiting connections that wait for their turn
     * @param accepted since the start
     */
    public record Connects(long waiting, long accepted) {}

    /** @param cause for programs, which may translate it: see openapi.json */
    public record BrokerProblem(String broker, String cause, String text) {}

    /** @param kind host, webhook, topic, certificate or rules */
    public record Warning(String kind, String text) {}

    public static final String READY = "ready";
    public static final String NOT_READY = "notReady";
    public static final String DRAINING = "draining";
    private static final String UNREACHED = "unreached";

    public static GatewayReport unreached(String name, String reason) {
        return new GatewayReport(
                name, null, UNREACHED, reason, null, null, null, null, null, null, null, null, null, null, null, null);
    }

    /** @param peerAddress host and port for other gateways; empty if there are none */
    public GatewayReport at(String peerAddress) {
        int port = peerAddress.lastIndexOf(':');
        String known = port < 0 ? null : peerAddress.substring(0, port);
        return new GatewayReport(
                name,
                known,
                state,
                reason,
                version,
                startedAt,
                addresses,
                connections,
                outage,
                problems,
                brokerProblems,
                metadataProblems,
                warnings,
                counters,
                connects,
                compatibleWith);
    }
}
