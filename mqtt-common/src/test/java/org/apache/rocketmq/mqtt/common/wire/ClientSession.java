// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.wire;

import static org.apache.rocketmq.mqtt.common.wire.ServerPacket.PUBACK;
import static org.apache.rocketmq.mqtt.common.wire.ServerPacket.PUBCOMP;
import static org.apache.rocketmq.mqtt.common.wire.ServerPacket.PUBREC;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The session state of an MQTT client (section 4.1): what it has sent and received and not finished. It outlives
 * connections, and has neither a thread nor a clock. One thread uses it at a time.
 *
 * @param <T> what a request is about
 */
public final class ClientSession<T> {

    public static final int MOST_PACKET_IDS = 65_535;
    public static final int FIRST_ERROR = 0x80;

    /** Writes to the current connection. */
    public interface Sender<T> {

        /**
         * @param answer the type of packet that the server owes for it; for PUBCOMP, a PUBREL is to be sent
         * @param dup whether the server may have it already
         */
        void send(T subject, int packetId, int answer, boolean dup);
    }

    private static final class Request<T> {
        final T subject;
        final int packetId;
        int answer;
        boolean dup;
        /** Whether the server counts it in its Receive Maximum. */
        boolean isCounted;

        Request(T subject, int packetId, int answer) {
            this.subject = subject;
            this.packetId = packetId;
            this.answer = answer;
        }

        boolean isPublish() {
            return answer == PUBACK || answer == PUBREC;
        }
    }

    private final boolean takesLowestId;
    private final Sender<T> sender;

    // valid for session
    /** In the order of their last packets. */
    private final Map<Integer, Request<T>> open = new LinkedHashMap<>();
    /** Packet IDs of messages from the server, from the PUBLISH of QoS 2 to its PUBREL [MQTT-4.3.3-2]. */
    private final BitSet unreleased = new BitSet();

    private int lastPacketId;

    // valid for connection
    /** Messages for which the server has no room yet. */
    private final Queue<Request<T>> held = new ArrayDeque<>();

    private int room = MOST_PACKET_IDS;

    /** @param takesLowestId the lowest free packet ID shows whether the server has forgotten its last use */
    public ClientSession(boolean takesLowestId, Sender<T> sender) {
        this.takesLowestId = takesLowestId;
        this.sender = sender;
    }

    /** The type of packet that answers a PUBLISH of QoS 1 or 2. */
    public static int answerTo(int qos) {
        return qos == 1 ? PUBACK : PUBREC;
    }

    /**
     * A connection begins. Call {@link #repeat} next.
     *
     * @param sendMaximum how many messages of QoS 1 and 2 the server accepts before it acknowledges one
     */
    public void resume(boolean present, int sendMaximum) {
        room = sendMaximum;
        held.clear();
        for (Request<T> request : open.values()) {
            request.dup = present;
            request.isCounted = false;
        }
        if (!present) {
            unreleased.clear();
        }
    }

    /** Sends the requests that wait for such answers again, in their order [MQTT-4.4.0-1, MQTT-4.6.0-1]. */
    public void repeat(IntPredicate answers) {
        open.values().stream().filter(request -> answers.test(request.answer)).forEach(this::send);
    }

    /** Gives up the requests that wait for this answer. */
    public void forget(int answer) {
        open.values().removeIf(request -> request.answer == answer);
    }

    /** Sends a PUBLISH, SUBSCRIBE or UNSUBSCRIBE with a free packet ID, of which there must be one. */
    public void request(T subject, int answer) {
        int id = takesLowestId ? 0 : lastPacketId;
        do {
            id = id % MOST_PACKET_IDS + 1;
        } while (open.containsKey(id));
        lastPacketId = id;
        Request<T> request = new Request<>(subject, id, answer);
        open.put(id, request);
        send(request);
    }

    private void send(Request<T> request) {
        if (request.isPublish()) {
            if (room == 0) { // [MQTT5-3.3.4-7]
                held.add(request);
                return;
            }
            room--;
            request.isCounted = true;
        }
        sender.send(request.subject, request.packetId, request.answer, request.dup);
    }

    /** The subject of the request that waits for this answer; null if none does. */
    public @Nullable T awaiting(int answer, int packetId) {
        Request<T> request = open.get(packetId);
        return request == null || request.answer != answer ? null : request.subject;
    }

    /**
     * The answer has come that a request was {@link #awaiting}.
     *
     * @return false if a PUBREL follows, which it does not after a refusal [MQTT5-4.3.3-4]
     */
    public boolean finish(int packetId, int code) {
        Request<T> request = Objects.requireNonNull(open.remove(packetId));
        if (request.answer == PUBREC && code < FIRST_ERROR) {
            request.answer = PUBCOMP;
            open.put(packetId, request);
            send(request);
            return false;
        }
        if (request.isCounted) {
            room++;
            if (!held.isEmpty()) {
                send(held.remove());
            }
        }
        return true;
    }

    /** Requests that the server has not answered completely. */
    public int unfinished() {
        return open.size();
    }

    /** A PUBLISH has arrived. Returns false if its packet ID shows that it is a repeat of QoS 2. */
    public boolean receive(int qos, int packetId) {
        if (qos < 2) {
            return true;
        }
        boolean isNew = !unreleased.get(packetId);
        unreleased.set(packetId);
        return isNew;
    }

    /** A PUBREL has arrived. Returns whether it is the first for a message. */
    public boolean release(int packetId) {
        boolean isFirst = unreleased.get(packetId);
        unreleased.clear(packetId);
        return isFirst;
    }
}
