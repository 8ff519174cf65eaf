// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.cs.EventLog;
import org.apache.rocketmq.mqtt.cs.Gauge;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The metrics of the connections between gateways, and the log of rejected connections. Thread-safe. */
final class PeerMeters {

    /** Why a request failed. */
    enum Failure {
        /** There is no connection. */
        UNREACHABLE,
        /** The answer did not arrive in time. */
        LATE,
        /** The connection was lost before the answer arrived. */
        BROKEN,
        /** Too many bytes of requests are pending. */
        FULL,
        /** The request is longer than a frame may be. */
        TOO_LONG,
        /** The other gateway reported an error. */
        ANSWERED
    }

    /** Why a connection was closed. */
    enum Rejection {
        VERSION,
        NAME,
        SECRET,
        /** A side has no trusted certificate, or does not use TLS. */
        TLS,
        /** An invalid or unexpected frame. */
        ILLEGIBLE,
        /** The handshake took too long. */
        SLOW,
        /** Too many connections had not completed the handshake. */
        CROWDED,
        /** Nothing was received for too long. */
        SILENT
    }

    /** Outgoing connections that completed the handshake. */
    final Gauge links;

    final Counter requests;
    final Counter served;
    final Counter bytesOut;
    final Counter bytesIn;
    private final EventLog events;

    PeerMeters(Host host, Meters meters) {
        links = new Gauge(meters, "mqtt_peer_links");
        requests = meters.counter("mqtt_peer_requests");
        served = meters.counter("mqtt_peer_served");
        bytesOut = meters.counter("mqtt_peer_bytes_out");
        bytesIn = meters.counter("mqtt_peer_bytes_in");
        events = new EventLog(LoggerFactory.getLogger(PeerMeters.class), Level.WARN, host::nanos)
                .with(Failure.class, tag -> meters.counter("mqtt_peer_failed", "reason", tag))
                .with(Rejection.class, tag -> meters.counter("mqtt_peer_rejected", "reason", tag));
    }

    void failed(Failure reason) {
        events.count(reason);
    }

    /** @param peer name, if it is known, and address of the other gateway */
    void rejected(Rejection reason, Object peer, String detail) {
        events.add(reason, "peer=" + peer + " rejected reason=" + reason + " " + detail);
    }
}
