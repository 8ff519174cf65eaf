// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.history;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One attempt of a client to connect, and the connection that resulted. */
public final class Connection {
    /** The client does not know its gateway, as behind a front. */
    public static final int UNKNOWN_GATEWAY = -1;

    public enum End {
        /** The client sent DISCONNECT. */
        DISCONNECTED,
        /** The client closed its socket without DISCONNECT. */
        CLOSED,
        /** The client's link died; the socket stays open. */
        SILENT,
        /** The client connected again, and left the socket open. */
        REPLACED,
        /** The server refused or closed the connection, or did not answer. */
        LOST
    }
    /** A time in which the client held back acknowledgements, and perhaps did not read either. */
    public record Stall(long from, long to, boolean reads) {}

    public final Profile client;
    public final int gateway;
    public final long opened;
    public final List<Request> requests = new ArrayList<>();
    public final List<Stall> stalls = new ArrayList<>();
    /** When a PUBLISH or PUBREL arrived that takes a place in the client's window. */
    public final List<Long> windowUses = new ArrayList<>();

    /** Also those of repeats, which are no {@link Delivery}. */
    public final List<FlowPacket> flowPackets = new ArrayList<>();

    /** When it last got an empty message on a topic. */
    public final Map<String, Long> cleared = new HashMap<>();

    /** Behind the front: the gateways that have claimed its client. */
    public final Set<Integer> servedBy = new TreeSet<>();

    public boolean cleanStart;
    /** Whether its DISCONNECT set the Session Expiry Interval to 0. */
    public boolean endsSession;

    public @Nullable Message will;
    public @Nullable Session session;
    /** The client's next attempt. */
    public @Nullable Connection next;

    public long accepted = NEVER;
    public boolean sessionPresent;
    /** The server has answered a packet of this time, so it has read all earlier ones. */
    public long heard;
    /** The same without the answers that the front may have given in place of the gateway. */
    public long heardByGateway;
    /** When the front last moved it to another gateway, where the keep-alive starts anew; 0 if never. */
    public long moved;

    /** When it first left a gateway, for any other. */
    public long parked = NEVER;

    public boolean isParked;

    /** When the client stopped using it. */
    public long ended = NEVER;

    public @Nullable End end;
    public String reason = "no reason";
    /** The server sends a DISCONNECT of MQTT 5.0 at a takeover [MQTT5-3.1.4-3], unless it has read that of the client. */
    public boolean gotDisconnect;

    public boolean isToldOfStop;
    /** When the far end of a forward or bridge first failed or refused a message. The gateway then pauses between attempts. */
    public long failedAt = NEVER;

    Connection(Profile client, int gateway, long opened) {
        this.client = client;
        this.gateway = gateway;
        this.opened = opened;
        this.heard = opened;
        this.cleanStart = !client.isPersistent();
    }

    /** In MQTT 3.1.1, a session that starts clean also ends with its connection [MQTT-3.1.2-6]. */
    public boolean isPersistent() {
        return client.isPersistent() && (client.isMqtt5() || !cleanStart);
    }

    public boolean isFollowedBy(Connection later) {
        return next != null && (next == later || next.isFollowedBy(later));
    }

    /** Whether the client's next CONNECT may have arrived before the last packets of this connection. */
    public boolean mayBeOvertaken() {
        return next != null && next.opened <= ended + SECOND / 2;
    }

    public Request ask(String packet, boolean needsMetadata, long now) {
        Request request = new Request(this, packet, needsMetadata, now);
        requests.add(request);
        return request;
    }

    public void end(End how, long now) {
        if (end == null) {
            end = how;
            ended = now;
        }
    }

    /** Whether the front had no gateway to look for in a time. */
    public boolean hasKnownGateways(long from, long to) {
        return !servedBy.isEmpty()
                && from >= accepted
                && (parked > to || (moved > parked && moved < from && !isParked));
    }

    public boolean isStalled(long from, long to) {
        return stalls.stream().anyMatch(stall -> stall.from() <= to && stall.to() >= from);
    }

    public boolean reads(long from, long to) {
        return stalls.stream().noneMatch(stall -> !stall.reads() && stall.from() <= to && stall.to() >= from);
    }
    /** Whether the client was connected, read and acknowledged during this whole time. */
    public boolean isReceiving(long from, long to) {
        return accepted <= from && ended > to && !isStalled(from, to);
    }

    @Override
    public String toString() {
        return client.name() + " (connection of " + Times.text(opened) + " to "
                + (gateway == UNKNOWN_GATEWAY ? "the front" : "gateway index " + gateway) + ")";
    }
}
