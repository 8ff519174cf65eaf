// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.client.MemberLink.Kind;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a request to the leader and waits for the answer. If the answer is slow, it looks for the current leader and
 * also sends the request to a new one. The first answer counts. Safe for any thread.
 */
final class LeaderCall<T> {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderCall.class);

    private static final long AGAIN_MILLIS = 50;

    private final Host host;
    private final LeaderTracker leaderTracker;
    private final Scheduler scheduler;
    private final Request request;
    private final Function<ByteBuffer, T> decoder;
    private final long untilNanos;
    private final CompletableFuture<T> answer = new CompletableFuture<>();

    // guarded by this
    private @Nullable MemberLink asked;
    private long askedAt;
    private @Nullable Object fault;

    /** A request, the time after which another leader is searched for, and the time after which the call fails. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Request(Kind kind, byte[] message, long slowMillis, long patienceMillis) {}

    LeaderCall(
            LeaderTracker leaderTracker,
            Scheduler scheduler,
            Request request,
            Function<ByteBuffer, T> decoder,
            Host host) {
        this.host = host;
        this.leaderTracker = leaderTracker;
        this.scheduler = scheduler;
        this.request = request;
        this.decoder = decoder;
        this.untilNanos = host.nanos() + TimeUnit.MILLISECONDS.toNanos(request.patienceMillis());
    }

    /** @return the answer; fails with category RETRY */
    CompletionStage<T> begin() {
        ask(leaderTracker.leaderExcept(null));
        scheduler.after(request.slowMillis(), this::checkProgress);
        return answer;
    }

    private void ask(CompletionStage<MemberLink> leader) {
        CompletionStage<MemberLink> _ = leader.whenComplete((member, closed) -> {
            if (member == null) {
                answer.completeExceptionally(GatewayException.of(closed));
            } else {
                ask(member);
            }
        });
    }

    private void ask(MemberLink member) {
        synchronized (this) {
            if (answer.isDone() || member.equals(asked)) {
                return; // this member has not answered yet
            }
            asked = member;
            askedAt = host.nanos();
        }
        CompletionStage<ByteBuffer> _ = member.send(request.kind(), request.message())
                .whenComplete((reply, thrown) -> answered(member, reply, thrown));
    }

    private void answered(MemberLink member, @Nullable ByteBuffer reply, @Nullable Throwable thrown) {
        if (reply != null) {
            try {
                if (!reply.hasRemaining()) { // the answer to a repeated entry is empty
                    throw new IllegalStateException("the answer is empty");
                }
                answer.complete(decoder.apply(reply));
            } catch (IllegalArgumentException e) { // the caller decides whether it can continue
                String why = "answer of " + member + " is of a newer version than this gateway: " + e.getMessage();
                LOG.error("{}; members and gateways are not compatible: upgrade this gateway", why);
                answer.completeExceptionally(new GatewayException(Category.FATAL, why, e));
            } catch (RuntimeException e) { // the caller receives the failure
                answer.completeExceptionally(
                        new GatewayException(Category.RETRY, "answer of " + member + " cannot be handled: " + e, e));
            }
            return;
        }
        synchronized (this) {
            fault = member + ": " + (thrown instanceof CompletionException ? thrown.getCause() : thrown);
            if (member.equals(asked)) {
                asked = null;
            }
        }
        if (!answer.isDone()) {
            scheduler.after(AGAIN_MILLIS, () -> ask(leaderTracker.leaderExcept(member)));
        }
    }

    /** Fails the call when its time is over, and looks for another leader if the answer is slow. */
    private void checkProgress() {
        if (answer.isDone()) {
            return;
        }
        MemberLink slow;
        Object lastFault;
        long now = host.nanos();
        synchronized (this) {
            boolean isSlow = asked != null && now - askedAt >= TimeUnit.MILLISECONDS.toNanos(request.slowMillis());
            slow = isSlow ? asked : null;
            lastFault = fault;
        }
        if (now - untilNanos >= 0) {
            answer.completeExceptionally(new GatewayException(
                    Category.RETRY,
                    "no answer from the metadata in " + request.patienceMillis() + " ms"
                            + (lastFault == null
                                    ? ""
                                    : ", last fault: "
                                            + (lastFault instanceof Throwable thrown
                                                    ? GatewayException.plainText(thrown)
                                                    : lastFault))));
            return;
        }
        scheduler.after(request.slowMillis(), this::checkProgress);
        if (slow != null) {
            ask(leaderTracker.leaderExcept(slow));
        }
    }
}
