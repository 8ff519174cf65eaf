// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends notices to one peer while it lives. If the link fails, the peer still finds the messages that are in its feed.
 * The notices of other messages are then stored in that feed. Thread-safe.
 */
final class PeerOutbox {

    private static final Logger LOG = LoggerFactory.getLogger(PeerOutbox.class);
    private static final long PAUSE_MILLIS = 500;
    private static final Backoff PROBE_PAUSES = new Backoff(250, 10_000);

    private final String node;
    private final Peers peers;
    private final NoticeStore store;
    private final Scheduler scheduler;
    private final SentNotices sent;
    private final NoticeBatcher link;
    private final NoticeBatcher topic;
    private final AtomicLong links = new AtomicLong();
    private final AtomicBoolean hasDropped = new AtomicBoolean();
    private volatile boolean closed;

    /**
     * True from a failed request until the peer answers again. Otherwise each step of a publisher would wait for
     * another time-out of the link. See {@code PeerOutboxTest#nothingWaitsASecondTimeForALinkThatFails}.
     */
    private volatile boolean isLinkFailing;

    private volatile boolean isStoreFailing;
    /** Counts the notices of messages that are not in the gateway's feed. */
    private final AtomicLong unfed = new AtomicLong();
    /** So many of these notices are confirmed or stored. */
    private final AtomicLong known = new AtomicLong();

    /** Counters for all nodes. */
    record SentNotices(Meters.Counter byLink, Meters.Counter byTopic, Meters.Counter dropped) {

        SentNotices(Meters meters) {
            this(
                    meters.counter("mqtt_peer_events", "way", "link"),
                    meters.counter("mqtt_peer_events", "way", "topic"),
                    meters.discard("peer_events"));
        }
    }

    PeerOutbox(
            String node,
            Peers peers,
            NoticeStore store,
            Scheduler scheduler,
            SentNotices sent,
            RandomGenerator random) {
        this.node = node;
        this.peers = peers;
        this.store = store;
        this.scheduler = scheduler;
        this.sent = sent;
        this.topic = new NoticeBatcher(
                batch -> store(batch.notices()),
                lost -> {
                    sent.dropped().increment();
                    hasDropped.set(true);
                },
                random.nextLong());
        this.link = new NoticeBatcher(this::sendOverLink, this::sendThroughFeed, random.nextLong());
    }

    void linked() {
        links.incrementAndGet();
        isLinkFailing = false;
    }

    /** Sends empty requests until the gateway answers, or there is another link. */
    private void probe(long ofLink, int failures) {
        if (closed || links.get() != ofLink) {
            return;
        }
        CompletionStage<Payload> _ = ask(new MessageNotices(0, List.of())).whenComplete((answer, fault) -> {
            if (fault == null) {
                isLinkFailing = false;
            } else {
                scheduler.after(PROBE_PAUSES.pauseMillis(failures), () -> probe(ofLink, failures + 1));
            }
        });
    }

    void offer(ArrivalNotice notice) {
        if (isLinkUsable()) {
            link.offer(notice);
        } else {
            // This notice goes through RocketMQ, and the link may return before it arrives. A later notice with its
            // message would then overtake it. The peer reads the first message of a new stream from the queue, and so
            // finds this message first. (PeerOutboxTest#beginsANewStreamBehindANoticeThatTakesAnotherWay)
            link.beginStream();
            sendThroughFeed(notice);
        }
        if (!notice.isInFeed()) {
            unfed.incrementAndGet();
        }
    }

    private boolean isLinkUsable() {
        return peers.isLinked(node) && !isLinkFailing;
    }

    /** See {@link ArrivalListener#whenKnownToPeers}. */
    @Nullable
    CompletionStage<Void> whenKnown() {
        long notices = unfed.get();
        // Messages in the feed need no wait: the peer reads its feed before it delivers a later message.
        // (PeerOutboxTest#nothingWaitsOrIsStoredForAMessageInTheFeed)
        if (notices == known.get()) {
            return null;
        }
        CompletionStage<Void> answered = link.whenAnswered();
        // A failed request also counts as answered, but its notices have only moved on to the store. So the wait goes
        // on there. (PeerOutboxTest#anotherMessageIsKnownWhenItsNoticeIsStoredAfterTheLinkHasFailed)
        CompletionStage<Void> stored = answered == null
                ? whenStored()
                : answered.thenCompose(
                        done -> Objects.requireNonNullElse(whenStored(), CompletableFuture.completedStage(null)));
        if (stored == null) {
            known.accumulateAndGet(notices, Math::max);
            return null;
        }
        return stored.thenRun(() -> known.accumulateAndGet(notices, Math::max));
    }

    /**
     * If the link is down and no broker stores the notices either, publishers go on. That gives up the order across
     * topics at this peer, but a wait would stop their messages for all subscribers.
     * See {@code PeerOutboxTest#nothingWaitsForANoticeThatNoBrokerStores}.
     */
    private @Nullable CompletionStage<Void> whenStored() {
        return isStoreFailing ? null : topic.whenAnswered();
    }

    /**
     * Stores a notice in the peer's feed, unless the feed has the message itself. The link needs a new stream after
     * this.
     */
    private void sendThroughFeed(ArrivalNotice notice) {
        if (notice.isInFeed()) {
            sent.byTopic().increment();
        } else {
            topic.offer(notice.withoutMessage());
        }
    }

    /** Completes when the peer has taken the notices. */
    private CompletionStage<Payload> ask(MessageNotices batch) {
        return peers.ask(node, Service.MESSAGES, batch.encode());
    }

    private CompletionStage<Payload> sendOverLink(MessageNotices batch) {
        return ask(batch).whenComplete((answer, fault) -> {
            if (fault == null) {
                sent.byLink().add(batch.notices().size());
            } else {
                LOG.debug(
                        "node={} notices={} not sent over the link: {}",
                        node,
                        batch.notices().size(),
                        fault.toString());
                isLinkFailing = true;
                probe(links.get(), 0);
            }
        });
    }

    private CompletionStage<Void> store(List<ArrivalNotice> notices) {
        Map<String, List<ArrivalNotice>> byBroker = new LinkedHashMap<>();
        notices.forEach(each -> byBroker.computeIfAbsent(each.broker(), first -> new ArrayList<>())
                .add(each));
        List<CompletionStage<Void>> stores = new ArrayList<>();
        byBroker.forEach((broker, own) -> {
            // The peer must check all its queues for the dropped notices. They are dropped only while other notices
            // wait, so a batch always follows that can say so.
            // (PeerOutboxTest#tellsTheOtherGatewayOnceThatItHasDroppedNotices)
            if (hasDropped.getAndSet(false)) {
                own.add(ArrivalNotice.signal(ArrivalNotice.SOME_DROPPED, broker));
            }
            CompletableFuture<Void> done = new CompletableFuture<>();
            attempt(broker, own, false, done);
            stores.add(done);
        });
        return Stages.all(stores);
    }

    /** Retries as long as the node lives, over the link if that is back. Meanwhile the next batch grows up to its limit. */
    private void attempt(String broker, List<ArrivalNotice> notices, boolean useLink, CompletableFuture<Void> done) {
        if (closed) {
            done.complete(null);
            return;
        }
        int count = notices.size();
        CompletionStage<Void> _ = CompletableFuture.completedFuture(new MessageNotices(0, notices))
                .thenCompose(each -> useLink // in a stage, to retry after exceptions, too
                        ? sendOverLink(each).thenAccept(answer -> {})
                        : store.store(node, broker, each.encode())
                                .thenRun(() -> sent.byTopic().add(count)))
                .whenComplete((stored, fault) -> {
                    GatewayException cause = fault == null ? null : GatewayException.of(fault);
                    isStoreFailing = cause != null;
                    if (cause == null) {
                        done.complete(null);
                    } else if (cause.category() == Category.RETRY) {
                        LOG.debug("node={} notices={} not stored yet: {}", node, count, cause.toString());
                        topic.endWaits();
                        scheduler.after(PAUSE_MILLIS, () -> attempt(broker, notices, isLinkUsable(), done));
                    } else {
                        LOG.error("node={} notices={} cannot be stored", node, count, cause);
                        done.completeExceptionally(cause);
                    }
                });
    }

    void close() {
        closed = true;
        link.close();
        topic.close();
    }
}
