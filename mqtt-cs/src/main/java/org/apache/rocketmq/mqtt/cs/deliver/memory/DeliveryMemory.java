// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.memory;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.codec.PeerCodecs;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * What the delivery to a connection knows beyond the stored state of a session. It travels with a connection that moves,
 * also between releases: a new component needs a new version of the ticket.
 *
 * @param lists by the name of their queue, or its digest; only of subscriptions that have read retained messages
 * @param receipts see {@code ReceiptReporter}
 */
public record DeliveryMemory(
        AbsenceEnd absence,
        PacketIds packetIds,
        Retries retries,
        Map<String, RetainedLists> lists,
        List<GroupMove> groups,
        Map<Integer, Optional<Message>> receipts) {
    private static final Codec<List<Integer>> IDS = Codec.U16.list();
    private static final Codec<StartPoint> POINT =
            Codec.map(Codec.TEXT, Codec.I64).as(StartPoint::new, StartPoint::marks);
    private static final Codec<TopicName> TOPIC = Codec.TEXT.as(TopicName::new, TopicName::value);
    private static final Codec<Fingerprint> FINGERPRINT = Codec.record(Fingerprint.class, Codec.I64, Codec.I64);
    private static final Codec<List<Revision>> REVISIONS =
            Codec.record(Revision.class, TOPIC, Codec.NUMBER).list();

    public static final Codec<AbsenceEnd> ABSENCE = Codec.record(AbsenceEnd.class, POINT, POINT, Codec.NUMBER);

    public static final Codec<DeliveryMemory> CODEC = Codec.record(
            DeliveryMemory.class,
            ABSENCE,
            Codec.record(PacketIds.class, Codec.U16, IDS, IDS, IDS, Codec.map(Codec.U16, FINGERPRINT)),
            Codec.record(Retries.class, FINGERPRINT.list(), FINGERPRINT.list()),
            Codec.map(
                    Codec.TEXT,
                    Codec.record(
                            RetainedLists.class,
                            Codec.NUMBER,
                            Codec.record(
                                            RestOfList.class,
                                            PeerCodecs.FILTER.list(),
                                            TOPIC.optional(),
                                            Codec.NUMBER,
                                            Codec.FLAG)
                                    .list(),
                            REVISIONS,
                            REVISIONS)),
            GroupMove.FORMAT.list(),
            Codec.map(
                    Codec.U16,
                    PeerCodecs.MESSAGE
                            .list()
                            .as(
                                    atMostOne -> atMostOne.stream().findAny(),
                                    message -> message.stream().toList())));

    /** See {@link Absence}. A move is none, but the client may not have caught up with its last one. */
    public record AbsenceEnd(StartPoint end, StartPoint latestEnd, long millis) {
        public static final AbsenceEnd NONE = new AbsenceEnd(StartPoint.EARLIEST, StartPoint.EARLIEST, 0);
    }

    /**
     * See {@code Inflight}.
     *
     * @param unsent in flight since an earlier connection, and not sent again yet
     */
    public record PacketIds(
            int last,
            List<Integer> unsent,
            List<Integer> overdue,
            List<Integer> givenBack,
            Map<Integer, Fingerprint> moved) {
        public static final PacketIds NONE = new PacketIds(0, List.of(), List.of(), List.of(), Map.of());
    }

    /** See {@code RetryQueue}. */
    public record Retries(List<Fingerprint> copies, List<Fingerprint> acknowledged) {
        public static final Retries NONE = new Retries(List.of(), List.of());
    }

    /** Of one subscription; see {@link RetainedDeduplicator}. */
    public record RetainedLists(
            long prefetchedUpTo, List<RestOfList> unfinished, List<Revision> live, List<Revision> awaited) {
        public static final RetainedLists NONE = new RetainedLists(0, List.of(), List.of(), List.of());
    }

    /** See {@code RetainedQuery}. */
    public record RestOfList(
            List<TopicFilter> filters, @Nullable TopicName after, long revision, boolean pausesLive) {}

    record Revision(TopicName topic, long number) {}
}
