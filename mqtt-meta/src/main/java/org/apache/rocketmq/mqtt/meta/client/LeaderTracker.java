// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.client.MemberLink.Kind;
import org.apache.rocketmq.mqtt.meta.member.MemberRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds and remembers the leader. When the leader is in doubt, asks all members whether they lead, and repeats this
 * until one says yes. If several do, the one with the highest term counts. Callers share one search. Safe for any
 * thread.
 */
final class LeaderTracker implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderTracker.class);

    private static final long RETRY_MILLIS = 100;

    /** The time for other answers after a first yes, which may be of a suspended member with an old term. */
    private static final long OTHER_ANSWERS_MILLIS = 200;

    private static final byte[] LEADS = MemberRequest.CODEC.encode(new MemberRequest.ConfirmLeader());

    private final Supplier<List<MemberLink>> members;
    private final Scheduler scheduler;

    // guarded by this
    private @Nullable MemberLink leader;
    private @Nullable Search current;
    private boolean closed;

    /** A search for the leader. Guarded by the LeaderTracker. */
    private static final class Search {
        final CompletableFuture<MemberLink> found = new CompletableFuture<>();
        int unanswered;
        long term;

        @Nullable
        MemberLink leader;
    }

    /** @param members returns the connections to all current members */
    LeaderTracker(Supplier<List<MemberLink>> members, Scheduler scheduler) {
        this.members = members;
        this.scheduler = scheduler;
    }

    /** Returns the known leader, or searches for one if it is unknown or doubted. Fails after {@link #close}. */
    CompletionStage<MemberLink> leaderExcept(@Nullable MemberLink doubted) {
        Search search;
        synchronized (this) {
            if (closed) {
                return Stages.failed(Category.RETRY, "closed");
            }
            if (leader != null && !leader.equals(doubted)) {
                return CompletableFuture.completedStage(leader);
            }
            leader = null;
            if (current != null) {
                return current.found;
            }
            search = new Search();
            current = search;
        }
        members.get().forEach(member -> probe(search, member));
        return search.found;
    }

    /** Includes a new member in the current search. */
    void added(MemberLink member) {
        Search search;
        synchronized (this) {
            search = current;
        }
        if (search != null) {
            probe(search, member);
        }
    }

    private void probe(Search search, MemberLink member) {
        synchronized (this) {
            if (current != search) {
                return;
            }
            search.unanswered++;
        }
        CompletionStage<ByteBuffer> _ = member.send(Kind.LEADER_CHECK, LEADS).whenComplete((reply, fault) -> {
            if (reply != null) {
                answered(search, member, Codec.I64.decode(reply));
            } else {
                LOG.trace("does not lead member={}", member, fault);
                answered(search, member, null);
            }
        });
    }

    /** @param term term in which the member leads; null if it does not lead */
    private void answered(Search search, MemberLink member, @Nullable Long term) {
        boolean isFirst;
        boolean isOver;
        synchronized (this) {
            isFirst = term != null && search.leader == null;
            if (term != null && (isFirst || term > search.term)) {
                search.leader = member;
                search.term = term;
            }
            isOver = --search.unanswered == 0 && search.leader != null;
        }
        if (isOver) {
            finish(search);
        } else if (isFirst) {
            scheduler.after(OTHER_ANSWERS_MILLIS, () -> finish(search));
        } else if (term == null) {
            scheduler.after(RETRY_MILLIS, () -> probe(search, member));
        }
    }

    private void finish(Search search) {
        MemberLink found;
        synchronized (this) {
            found = search.leader;
            if (current != search || found == null) {
                return;
            }
            current = null;
            leader = found;
        }
        LOG.debug("leader={} term={}", found, search.term);
        search.found.complete(found);
    }

    @Override
    public void close() {
        Search left;
        synchronized (this) {
            closed = true;
            left = current;
            current = null;
        }
        if (left != null) {
            left.found.completeExceptionally(new GatewayException(Category.RETRY, "closed"));
        }
    }
}
