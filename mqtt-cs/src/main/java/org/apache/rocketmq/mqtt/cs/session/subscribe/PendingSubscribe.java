// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.subscribe;

import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.cs.Slices;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket.SubAck;
import org.apache.rocketmq.mqtt.cs.codec.Packet.Subscribe;
import org.apache.rocketmq.mqtt.cs.codec.PacketProperties;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.apache.rocketmq.mqtt.cs.deliver.RetainedSender;
import org.apache.rocketmq.mqtt.cs.group.OrderBy;
import org.jspecify.annotations.Nullable;

/** A SUBSCRIBE that is not answered yet, owned by its {@link SubscribeFlow}. */
final class PendingSubscribe {

    private final Subscribe packet;
    /** For shared subscriptions. */
    final OrderBy order;
    /** For replays; null if the packet has none. */
    final @Nullable String offset;

    /** Gets the answer in place of the client, if the server subscribes for it; otherwise null. */
    @Nullable
    Consumer<SubAck> onAnswer;

    /** Why the last request with a reason was refused. */
    String reason = "";

    /** The topic filters in the order of the packet. */
    final List<Request> requests;

    private final Runnable onDecided;

    /** How many requests were handed out, and how many of those have no result yet. */
    private int begun;

    private int undecided;

    /** Null until all requests are decided, also those of earlier packets. */
    RetainedSender.@Nullable Prefetch retained;

    @Nullable
    Future<?> timeout;

    /** Whether only the SUBACKs of earlier packets are missing. */
    boolean isReady;

    /** One topic filter of the packet. */
    static final class Request {
        static final int UNDECIDED = -1;

        final PendingSubscribe packet;
        final Subscription wanted;
        /** Reason code for the SUBACK. */
        int code = UNDECIDED;

        /** Whether the subscription exists because of this packet. */
        boolean isNew;

        /** The new or existing subscription to the filter; null if the request is refused at once. */
        @Nullable
        SubscriptionState subscription;

        private Request(PendingSubscribe packet, Subscription wanted) {
            this.packet = packet;
            this.wanted = wanted;
        }

        /**
         * To be called once.
         *
         * @param result {@link ReasonCode#SUCCESS} if the subscription is granted, or an error
         */
        void decide(int result) {
            code = result == ReasonCode.SUCCESS ? wanted.qos().level() : result;
            if (--packet.undecided == 0) {
                packet.onDecided.run();
            }
        }

        /** [MQTT5-3.3.1-9] [MQTT5-3.3.1-10] [MQTT5-3.3.1-11] */
        boolean wantsRetained() {
            return switch (wanted.retained()) {
                case ALWAYS -> true;
                case IF_NEW -> isNew;
                case NEVER -> false;
            };
        }
    }

    /** @param onDecided called whenever all requests of the slices so far are decided */
    PendingSubscribe(Subscribe packet, Runnable onDecided) {
        this.onDecided = onDecided;
        this.packet = packet;
        this.order = OrderBy.wantedBy(packet.userProperties());
        this.offset = offsetIn(packet);
        this.requests = packet.requests().stream()
                .map(wanted -> new Request(this, wanted))
                .toList();
    }

    /** The caller must decide these requests. */
    List<Request> nextSlice() {
        List<Request> slice = requests.subList(begun, Math.min(requests.size(), begun + Slices.SIZE));
        begun += slice.size();
        undecided += slice.size();
        return slice;
    }

    boolean hasNextSlice() {
        return begun < requests.size();
    }

    int undecided() {
        return undecided;
    }

    /** The requests that were in no slice yet. */
    Subscribe rest() {
        return new Subscribe(
                packet.packetId(), packet.requests().subList(begun, requests.size()), packet.userProperties());
    }

    static @Nullable String offsetIn(Subscribe packet) {
        return packet.userProperties().stream()
                .filter(each -> ReplayFilter.isStart(each.name()))
                .map(UserProperty::value)
                .findFirst()
                .orElse(null);
    }

    /**
     * The answer, when all requests are decided [MQTT-3.8.4-5].
     *
     * @param hidesDenials whether the client is not told that it lacks a permission
     */
    SubAck subAck(boolean hidesDenials, PacketProperties requested) {
        boolean isHidden = hidesDenials && requests.stream().anyMatch(each -> each.code == ReasonCode.NOT_AUTHORIZED);
        return new SubAck(
                packet.packetId(),
                requests.stream()
                        .map(request -> hidesDenials && request.code == ReasonCode.NOT_AUTHORIZED
                                ? ReasonCode.UNSPECIFIED_ERROR
                                : request.code)
                        .toList(),
                isHidden ? "" : requested.reasonFor(reason, requests.size()));
    }

    /** MQTT 3.1 acknowledges a subscription that the rules deny, and sends nothing for it (section 3.8). */
    SubAck subAckWithoutDenials() {
        return new SubAck(
                packet.packetId(),
                requests.stream()
                        .map(each -> each.code == ReasonCode.NOT_AUTHORIZED
                                ? each.wanted.qos().level()
                                : each.code)
                        .toList(),
                "");
    }

    void cancelTimeout() {
        Timers.cancel(timeout);
    }
}
