// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.share.CallFormat;

/**
 * The changes of a session that were not written when a claim ended, and their format in the answer to a takeover.
 *
 * @param epoch epoch of that claim. Only the claim that has fenced it may apply the changes
 * @param disconnected epoch of the client's last claim whose will a DISCONNECT has discarded; 0 if there is none
 */
record LastChanges(long epoch, List<SessionChange> changes, long disconnected) {

    LastChanges(long epoch, List<SessionChange> changes) {
        this(epoch, changes, 0);
    }

    /** Also the empty answer of a gateway of an earlier release. */
    static final LastChanges NONE = new LastChanges(0, List.of());

    private static final int VERSION = 1;

    private static final int SUBSCRIBED = 1;
    private static final int UNSUBSCRIBED = 2;
    private static final int MOVED = 3;
    private static final int SENT_AHEAD = 4;
    private static final int SENT = 5;
    private static final int RELEASED = 6;
    private static final int COMPLETED = 7;
    private static final int RECEIVED = 8;
    private static final int FORGOTTEN = 9;
    private static final int EXPIRES_AFTER = 10;

    /** The changes, if they belong to the claim with the given epoch. */
    List<SessionChange> of(long fencedEpoch) {
        return epoch == fencedEpoch ? changes : List.of();
    }

    Payload encode() {
        if (changes.isEmpty() && disconnected == 0) {
            return Payload.EMPTY;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            out.writeLong(epoch);
            out.writeInt(changes.size());
            for (SessionChange change : changes) {
                write(out, change);
            }
            out.writeLong(disconnected);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Payload.of(bytes.toByteArray());
    }

    private static void write(DataOutputStream out, SessionChange change) throws IOException {
        if (change instanceof SessionChange.Subscribed subscribed) {
            out.writeByte(SUBSCRIBED);
            CallFormat.text(out, subscribed.filter().value());
            out.writeByte(subscribed.qos().level());
            CallFormat.text(out, subscribed.queue().value());
            write(out, subscribed.from());
            out.writeBoolean(subscribed.options().noLocal());
            out.writeBoolean(subscribed.options().retainAsPublished());
            out.writeInt(subscribed.options().identifier());
        } else if (change instanceof SessionChange.Unsubscribed unsubscribed) {
            out.writeByte(UNSUBSCRIBED);
            CallFormat.text(out, unsubscribed.filter().value());
            CallFormat.text(out, unsubscribed.queue().value());
        } else if (change instanceof SessionChange.Moved moved) {
            out.writeByte(MOVED);
            CallFormat.text(out, moved.queue().value());
            CallFormat.text(out, moved.broker());
            out.writeLong(moved.place());
        } else if (change instanceof SessionChange.SentAhead ahead) {
            out.writeByte(SENT_AHEAD);
            CallFormat.text(out, ahead.queue().value());
            CallFormat.text(out, ahead.broker());
            out.writeInt(ahead.places().size());
            for (long logPosition : ahead.places()) {
                out.writeLong(logPosition);
            }
        } else if (change instanceof SessionChange.Sent sent) {
            out.writeByte(SENT);
            write(out, sent.delivery());
        } else if (change instanceof SessionChange.Released released) {
            out.writeByte(RELEASED);
            out.writeShort(released.packetId());
        } else if (change instanceof SessionChange.Completed completed) {
            out.writeByte(COMPLETED);
            out.writeShort(completed.packetId());
        } else if (change instanceof SessionChange.Received received) {
            out.writeByte(RECEIVED);
            out.writeShort(received.packetId());
            CallFormat.text(out, received.key());
        } else if (change instanceof SessionChange.Forgotten forgotten) {
            out.writeByte(FORGOTTEN);
            out.writeShort(forgotten.packetId());
        } else if (change instanceof SessionChange.ExpiresAfter expiry) {
            out.writeByte(EXPIRES_AFTER);
            out.writeLong(expiry.seconds());
        } else {
            throw new IllegalArgumentException(change + " (expected: a change that a later claim may write)");
        }
    }

    private static void write(DataOutputStream out, StartPoint start) throws IOException {
        out.writeInt(start.marks().size());
        for (Map.Entry<String, Long> logPosition : start.marks().entrySet()) {
            CallFormat.text(out, logPosition.getKey());
            out.writeLong(logPosition.getValue());
        }
    }

    private static void write(DataOutputStream out, Delivery delivery) throws IOException {
        out.writeShort(delivery.packetId());
        out.writeByte(delivery.qos().level());
        out.writeBoolean(delivery.released());
        out.writeBoolean(delivery.source() instanceof Delivery.Queued);
        if (delivery.source() instanceof Delivery.Queued queued) {
            CallFormat.text(out, queued.queue().value());
            CallFormat.text(out, queued.broker());
            out.writeLong(queued.offset());
            out.writeLong(queued.place());
        } else {
            CallFormat.message(out, ((Delivery.Held) delivery.source()).message());
        }
    }

    /** @throws IllegalArgumentException if the answer is invalid, or has a later version */
    static LastChanges decode(Payload answer) {
        if (answer.size() == 0) {
            return NONE;
        }
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(answer.bytes()))) {
            int version = in.readByte();
            if (version != VERSION) {
                throw new IllegalArgumentException("version: " + version + " (expected: " + VERSION + ")");
            }
            return new LastChanges(in.readLong(), CallFormat.list(in, LastChanges::change), in.readLong());
        } catch (IOException e) {
            throw new IllegalArgumentException("answer of " + answer.size() + " bytes is cut short", e);
        }
    }

    private static SessionChange change(DataInputStream in) throws IOException {
        int tag = in.readByte();
        return switch (tag) {
            case SUBSCRIBED ->
                new SessionChange.Subscribed(
                        new TopicFilter(CallFormat.text(in)),
                        Qos.of(in.readByte()),
                        queue(in),
                        start(in),
                        new SubscriptionOptions(in.readBoolean(), in.readBoolean(), in.readInt()));
            case UNSUBSCRIBED -> new SessionChange.Unsubscribed(new TopicFilter(CallFormat.text(in)), queue(in));
            case MOVED -> new SessionChange.Moved(queue(in), CallFormat.text(in), in.readLong());
            case SENT_AHEAD ->
                new SessionChange.SentAhead(
                        queue(in), CallFormat.text(in), CallFormat.list(in, DataInputStream::readLong));
            case SENT -> new SessionChange.Sent(delivery(in));
            case RELEASED -> new SessionChange.Released(in.readUnsignedShort());
            case COMPLETED -> new SessionChange.Completed(in.readUnsignedShort());
            case RECEIVED -> new SessionChange.Received(in.readUnsignedShort(), CallFormat.text(in));
            case EXPIRES_AFTER -> new SessionChange.ExpiresAfter(in.readLong());
            case FORGOTTEN -> new SessionChange.Forgotten(in.readUnsignedShort());
            default -> throw new IllegalArgumentException("change: " + tag + " (expected: 1.." + FORGOTTEN + ")");
        };
    }

    private static QueueName queue(DataInputStream in) throws IOException {
        return new QueueName(CallFormat.text(in));
    }

    private static StartPoint start(DataInputStream in) throws IOException {
        Map<String, Long> logPositions = new HashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            logPositions.put(CallFormat.text(in), in.readLong());
        }
        return new StartPoint(logPositions);
    }

    private static Delivery delivery(DataInputStream in) throws IOException {
        return new Delivery(
                in.readUnsignedShort(),
                Qos.of(in.readByte()),
                in.readBoolean(),
                in.readBoolean()
                        ? new Delivery.Queued(queue(in), CallFormat.text(in), in.readLong(), in.readLong())
                        : new Delivery.Held(CallFormat.message(in)));
    }
}
