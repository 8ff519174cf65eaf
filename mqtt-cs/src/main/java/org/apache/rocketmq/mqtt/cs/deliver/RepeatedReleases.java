// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a PUBREL from locking a client out. The client sends PUBCOMP and forgets the packet id; the gateway crashes before
 * it has stored that; the next connection repeats the PUBREL [MQTT-4.4.0-1]. Some libraries close their connection at an
 * unknown id, and would do so for ever. If the client itself closes {@value #MOST_CLOSES} connections in a row at the same
 * PUBREL, the session gives that up, and {@linkplain RetiredIds retires} its id.
 *
 * <p>A socket that is closed with unread bytes is reset, which looks like a broken link. A reset does not count,
 * but the next connections get that PUBREL alone, so that they can end with an orderly close: see {@link InflightResender}.
 *
 * <p>Owns the PUBRELs of this connection that answer no PUBREC. Event loop only; ends with the session.
 */
final class RepeatedReleases {

    private static final Logger LOG = LoggerFactory.getLogger(RepeatedReleases.class);
    private static final int MOST_CLOSES = 3;

    /** The time in which a device answers a PUBREL that has arrived, or closes its connection. */
    static final Duration FIRST_PROBE = Duration.ofSeconds(2);

    /** Each reset doubles that time, up to 32 s: MQTT-C stops reading, and closes only when it connects again. */
    private static final int MOST_RESETS = 5;

    private static final SessionField FIELD = SessionField.UNANSWERED_RELEASE;

    // The keys of the field.
    private static final String ID = "id";
    private static final String CLOSES = "closes";
    private static final String ALONE = "alone";

    private final DeliveryContext context;
    private final Inflight inflight;

    /** When each unanswered PUBREL was sent, in their order. */
    private final Map<Integer, Long> sentAtNanos = new LinkedHashMap<>(0);

    /** The packet id in the field; 0 if the session has no such field. */
    private int suspect;

    private long earlierCloses;

    /** How many connections were reset at the suspect, up to {@link #MOST_RESETS}. */
    private long earlierResets;

    /** The packet id at which the input of this connection has ended; otherwise 0. */
    private int endedAt;

    private boolean isReset;

    RepeatedReleases(DeliveryContext context, Inflight inflight) {
        this.context = context;
        this.inflight = inflight;
    }

    void inherit(SessionState state) {
        Map<String, Long> values = FIELD.valuesIn(state);
        int packetId = values.getOrDefault(ID, 0L).intValue();
        if (state.inflight().stream().anyMatch(each -> each.packetId() == packetId && each.released())) {
            suspect = packetId;
            earlierCloses = values.getOrDefault(CLOSES, 0L);
            earlierResets = Math.min(values.getOrDefault(ALONE, 0L), MOST_RESETS);
        } else {
            context.writer.add(FIELD.removal());
        }
    }

    /** A PUBREL after which nothing else is sent for some time. */
    record Alone(int packetId, Duration time) {}

    /**
     * Null unless a connection was reset at the suspect.
     * See {@code RepeatedReleasesTest#aClientThatClosesWithUnreadBytesGetsThePubRelAlone}. The time grows with each
     * reset, for a client that closes late. See {@code RepeatedReleasesTest#aClientThatClosesLateIsNotLockedOut}.
     */
    @Nullable
    Alone sentAlone() {
        return suspect == 0 || earlierResets == 0
                ? null
                : new Alone(suspect, FIRST_PROBE.multipliedBy(1L << (earlierResets - 1)));
    }

    void sent(int packetId) {
        sentAtNanos.put(packetId, now());
    }

    void completed(int packetId) {
        sentAtNanos.remove(packetId);
        if (packetId == suspect) {
            suspect = 0;
            context.writer.add(FIELD.removal());
        }
    }

    /**
     * The client has sent DISCONNECT, or its input has ended. Returns whether that has happened at a PUBREL.
     *
     * @param isBroken whether the socket has reported an error
     * @param keepAlive a later end may be a time-out of the client; zero if it has none
     */
    boolean inputEnded(boolean isBroken, Duration keepAlive) {
        int packetId = firstUnanswered();
        Long at = sentAtNanos.get(packetId);
        // After its keep-alive, a client also closes because the link is dead, and may never have got the PUBREL. It
        // would then hold the message for ever if the PUBREL were given up
        // (RepeatedReleasesTest#aTimeOutOrABrokenLinkNeverCounts_MQTT_4_4_0_1).
        if (endedAt == 0 && at != null && (keepAlive.isZero() || now() - at < keepAlive.toNanos())) {
            endedAt = packetId;
            isReset = isBroken;
        }
        return endedAt != 0;
    }

    private long now() {
        return context.loop.executor.ticker().nanoTime();
    }

    /**
     * A client that has acknowledged a later message only ignores the PUBREL. Returns 0 if there is none.
     * See {@code RepeatedReleasesTest#aClientThatIgnoresAPubRelGetsItsMessages}.
     */
    private int firstUnanswered() {
        for (int packetId : sentAtNanos.keySet()) {
            Delivery delivery = inflight.get(packetId);
            if (delivery != null && !inflight.isSkipped(delivery)) {
                return packetId;
            }
        }
        return 0;
    }

    /** For the end of the connection. To be called once. */
    List<SessionChange> lastChanges() {
        int packetId = endedAt;
        if (packetId == 0 || packetId != firstUnanswered()) {
            return suspect == 0 ? List.of() : List.of(FIELD.removal());
        }
        boolean isSame = packetId == suspect;
        // Only orderly closes in a row count, so a reset begins the count again
        // (RepeatedReleasesTest#aTimeOutOrABrokenLinkNeverCounts_MQTT_4_4_0_1). So does another PUBREL
        // (RepeatedReleasesTest#closesAtDifferentPubRelsDoNotAddUp).
        long closes = isReset ? 0 : 1 + (isSame ? earlierCloses : 0);
        if (closes < MOST_CLOSES) {
            return List.of(
                    FIELD.put(ID, packetId),
                    FIELD.put(CLOSES, closes),
                    FIELD.put(ALONE, Math.min((isSame ? earlierResets : 0) + (isReset ? 1 : 0), MOST_RESETS)));
        }
        context.meters.releasesGivenUp.increment();
        LOG.debug(
                "client={} packetId={} closes each connection at this PUBREL, which is given up",
                context.receiver.id(),
                packetId);
        return List.of(inflight.retire(packetId), new SessionChange.Completed(packetId), FIELD.removal());
    }
}
