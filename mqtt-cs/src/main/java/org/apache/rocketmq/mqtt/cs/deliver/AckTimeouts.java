// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.util.concurrent.Future;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.cs.LinkActivity;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.jspecify.annotations.Nullable;

/**
 * Finds the messages that a connected receiver does not acknowledge in time. Checks at a fixed interval.
 *
 * <p>Time alone cannot tell a skipped message from a slow or dead link. So no time counts while the client acknowledges
 * earlier messages, reads, or sends a long packet, and a {@link Wait} has the facts for the decision. Event loop only; ends
 * with the session.
 */
final class AckTimeouts {
    /** For a client that goes on. High, because a worker with several threads finishes short jobs before a long one. */
    private static final int MAX_SKIPPED_CHECKS = 10;

    /** The buffers of kernels and proxies hide how far a client has read, so a message gets more time for its size. */
    private static final int BYTES_PER_CHECK = 16 << 10;

    private static final int MAX_DELAY_CHECKS = 32;

    private final DeliveryContext context;
    private final Inflight inflight;
    private final Consumer<List<Wait>> onTimeout;
    private final Runnable onStall;

    /** The messages of the last check by packet id, in the order in which they were sent. */
    private Map<Integer, Wait> waits = Map.of();

    private long acknowledgementsAtLastCheck;
    private LinkActivity activity = LinkActivity.NONE;
    private @Nullable Future<?> timer;

    /** The wait for the acknowledgement of one message. */
    static final class Wait {
        final Delivery delivery;
        private final int transferChecks;

        /** How often the message was sent again with its packet id. */
        int repeats;

        /** Whether the client has acknowledged a later message, so that it has certainly received this one. */
        boolean isSkipped;

        /** Checks at which the acknowledgement could have been there. */
        private int checks;

        /** The first of these checks that found a packet of the client; 0 if none has. */
        private int aliveAtCheck;

        /** Whether the last check found a packet of the client. */
        private boolean isAlive;

        private Wait(Delivery delivery, int transferChecks) {
            this.delivery = delivery;
            this.transferChecks = transferChecks;
        }

        /**
         * Whether the link has worked while the acknowledgement was due. A link that returns may bring a ping just
         * before the acknowledgement, so one further check must pass, unless the client has skipped the message.
         */
        boolean isIgnored() {
            return aliveAtCheck > 0 && (isSkipped || aliveAtCheck < checks);
        }

        /**
         * Whether the link works now too, which a dead letter requires. The link may have broken just after a skip, or
         * have returned for one packet only. See {@code AckTimeoutsTest#aLinkThatReturnsForOnePacketMakesNoDeadLetter}.
         */
        boolean isStillIgnored() {
            return isAlive && aliveAtCheck > 0 && aliveAtCheck < checks;
        }

        /** The pause doubles with each repeat. */
        boolean isRepeatDue() {
            return lateChecks() > Math.min(MAX_DELAY_CHECKS, Math.pow(2, repeats));
        }

        void repeated() {
            repeats++;
            restart();
        }

        private void restart() {
            checks = 0;
            aliveAtCheck = 0;
        }

        private int lateChecks() {
            return isSkipped && repeats == 0 ? checks : checks - transferChecks;
        }

        private void count(boolean hasPacket) {
            checks++;
            isAlive = hasPacket;
            if (isAlive && aliveAtCheck == 0 && lateChecks() > 0) {
                aliveAtCheck = checks;
            }
        }
    }

    /**
     * @param onTimeout gets the late messages at each check, in the order in which they were sent
     * @param onStall called after that if the client has stopped to acknowledge
     */
    AckTimeouts(DeliveryContext context, Inflight inflight, Consumer<List<Wait>> onTimeout, Runnable onStall) {
        this.context = context;
        this.inflight = inflight;
        this.onTimeout = onTimeout;
        this.onStall = onStall;
    }

    /** To be called when a message is in flight. */
    void start() {
        if (timer == null && !context.isClosed()) {
            timer = context.schedule(context.loop.settings.retryAfter(), this::check);
        }
    }

    void noticed(LinkActivity latest) {
        if (latest.compareTo(activity) > 0) {
            activity = latest;
        }
    }

    void close() {
        Timers.cancel(timer);
    }

    private void check() {
        timer = null;
        List<Wait> unchanged = waits.values().stream()
                .filter(wait -> inflight.isUnchanged(wait.delivery))
                .toList();
        unchanged.forEach(wait -> wait.isSkipped = inflight.isSkipped(wait.delivery));
        // A client that acknowledges or reads is only slow
        // (AckTimeoutsTest#aSlowClientThatMakesProgressGetsEachMessageOnceAndInOrder). If it is sending a long packet,
        // or the gateway does not read from it, its acknowledgements may be on their way, and this check does not count
        // (QueueDeliveryTest#aMessageIsRepeatedOnlyIfTheGatewayHasReadAllFromTheClient).
        if (inflight.acknowledgements() != acknowledgementsAtLastCheck || activity == LinkActivity.READING) {
            checkBusy(unchanged);
        } else if (activity != LinkActivity.SENDING && !context.output.mayHaveUnreadAcknowledgements()) {
            checkIdle(unchanged);
        }
        acknowledgementsAtLastCheck = inflight.acknowledgements();
        activity = LinkActivity.NONE;
        updateWaits();
        if (!waits.isEmpty()) {
            start();
        }
    }

    private void checkBusy(List<Wait> unchanged) {
        for (Wait wait : unchanged) {
            // A client that goes on for ever would otherwise never get a skipped message again
            // (AckTimeoutsTest#aMessageThatTheClientSkipsForEverComesAgainAfterTenIntervals).
            if (wait.isSkipped) {
                wait.count(true);
            } else {
                wait.restart();
            }
        }
        onTimeout.accept(unchanged.stream()
                .filter(wait -> wait.lateChecks() >= MAX_SKIPPED_CHECKS)
                .toList());
    }

    private void checkIdle(List<Wait> unchanged) {
        unchanged.forEach(wait -> wait.count(activity == LinkActivity.PACKET));
        // A small message is not late while a large message before it may be on its way.
        List<Wait> late =
                unchanged.stream().takeWhile(wait -> wait.lateChecks() > 0).toList();
        // A client that has only skipped some messages, and is still within its time for others, has not stopped.
        boolean isStalled = !late.isEmpty()
                && (late.size() == inflight.size() || late.stream().anyMatch(wait -> !wait.isSkipped));
        onTimeout.accept(late);
        if (isStalled) {
            onStall.run();
        }
    }

    private void updateWaits() {
        int transferChecks = Math.min(MAX_DELAY_CHECKS, context.output.takeLargestSent() / BYTES_PER_CHECK);
        Map<Integer, Wait> before = waits;
        waits = inflight.size() == 0 ? Map.of() : new LinkedHashMap<>();
        for (Delivery delivery : inflight.all()) {
            Wait known = before.get(delivery.packetId());
            boolean isKnown = known != null && inflight.isUnchanged(known.delivery);
            waits.put(delivery.packetId(), isKnown ? known : new Wait(delivery, transferChecks));
        }
    }
}
