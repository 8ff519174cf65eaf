// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.persist;

import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.FLAG;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.I64;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.U16;
import static org.apache.rocketmq.mqtt.common.internal.codec.PeerCodecs.QOS;
import static org.apache.rocketmq.mqtt.common.internal.codec.PeerCodecs.TEXT;
import static org.apache.rocketmq.mqtt.common.internal.codec.PeerCodecs.listOf;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.codec.PeerCodecs;
import org.apache.rocketmq.mqtt.common.internal.codec.Union;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a session that were not written when a claim ended, and their format in the answer to a takeover.
 *
 * @param epoch epoch of that claim. Only the claim that has fenced it may apply the changes.
 * @param disconnected epoch of the client's last claim whose will a DISCONNECT has discarded; 0 if there is none
 */
public record LastChanges(long epoch, List<SessionChange> changes, long disconnected) {

    public LastChanges(long epoch, List<SessionChange> changes) {
        this(epoch, changes, 0);
    }

    /** The only change after a DISCONNECT that sets the session expiry to 0. */
    public static final SessionChange SESSION_ENDS = new SessionChange.ExpiresAfter(0);

    /** Travels as an empty answer. */
    public static final LastChanges NONE = new LastChanges(0, List.of());

    /**
     * An answer in place of the changes: the old connection waits for {@link MessageStore#afterHold}.
     */
    public static final Payload ASK_AGAIN = Payload.of(new byte[] {0});

    private static final Codec<QueueName> QUEUE = TEXT.as(QueueName::new, QueueName::value);

    private static final Codec<StartPoint> START = listOf(Codec.record(BrokerPosition.class, TEXT, I64))
            .as(
                    all -> new StartPoint(all.stream()
                            .collect(Collectors.toMap(
                                    BrokerPosition::broker, BrokerPosition::position, (first, last) -> last))),
                    start -> start.marks().entrySet().stream()
                            .map(each -> new BrokerPosition(each.getKey(), each.getValue()))
                            .toList());

    private static final Codec<SubscriptionOptions> OPTIONS =
            Codec.record(SubscriptionOptions.class, FLAG, FLAG, Codec.I32);

    private static final Codec<Delivery.Source> SOURCE = new Union<Delivery.Source>("source")
            .add(0, Delivery.Held.class, PeerCodecs.MESSAGE)
            .add(1, Delivery.Queued.class, QUEUE, TEXT, I64, I64)
            .codec();

    private static final Codec<SessionChange> CHANGE = new Union<SessionChange>("change")
            .add(1, SessionChange.Subscribed.class, PeerCodecs.FILTER, QOS, QUEUE, START, OPTIONS)
            .add(2, SessionChange.Unsubscribed.class, PeerCodecs.FILTER, QUEUE)
            .add(3, SessionChange.Moved.class, QUEUE, TEXT, I64)
            .add(4, SessionChange.SentAhead.class, QUEUE, TEXT, listOf(I64))
            .add(5, SessionChange.Sent.class, Codec.record(Delivery.class, U16, QOS, FLAG, SOURCE))
            .add(6, SessionChange.Released.class, U16)
            .add(7, SessionChange.Completed.class, U16)
            .add(8, SessionChange.Received.class, U16, TEXT)
            .add(9, SessionChange.Forgotten.class, U16)
            .add(10, SessionChange.ExpiresAfter.class, I64)
            .codec();

    private static final Codec<LastChanges> CODEC =
            Codec.versions("last changes", List.of(Codec.record(LastChanges.class, I64, listOf(CHANGE), I64)));

    private record BrokerPosition(String broker, long position) {}

    /**
     * What the next claim needs of the changes with which one has ended. It finds its offsets by itself, and its CONNACK
     * should not wait until they are written. See {@code LastChangesTest#theNextClaimDoesNotInheritOffsetsOrAnExpiry}.
     */
    public static LastChanges ofEnd(long epoch, List<SessionChange> last) {
        return new LastChanges(
                epoch,
                last.contains(SESSION_ENDS)
                        ? List.of(SESSION_ENDS)
                        : last.stream()
                                .filter(change -> !(change instanceof SessionChange.ReachedOffset
                                        || change instanceof SessionChange.SawEntry
                                        || change instanceof SessionChange.ExpiresAfter))
                                .toList());
    }

    /**
     * The changes, if they belong to the claim with the given epoch. Otherwise only those that name {@link
     * SessionField#UNFINISHED_SENDS}: an outdated one costs a question, but a missing one stores a message twice [MQTT-4.3.3-2].
     * See {@code LastChangesTest#anotherClaimInheritsOnlyTheUnfinishedSends_MQTT_4_3_3_2}.
     */
    public List<SessionChange> of(long fencedEpoch) {
        return epoch == fencedEpoch
                ? changes
                : changes.stream()
                        .filter(SessionField.UNFINISHED_SENDS::isPutBy)
                        .toList();
    }

    public Payload encode() {
        return changes.isEmpty() && disconnected == 0 ? Payload.EMPTY : Payload.of(CODEC.encode(this));
    }

    public static boolean asksAgain(@Nullable Payload answer) {
        return answer != null && Arrays.equals(answer.bytes(), ASK_AGAIN.bytes());
    }

    /** @throws IllegalArgumentException if the answer is invalid, or has a later version */
    public static LastChanges decode(Payload answer) {
        return answer.size() == 0 ? NONE : CODEC.decode(answer.bytes());
    }
}
