// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends notices to one gateway while it lives: over the link, with messages unless its version is older, or through a
 * light queue that it reads. Thread-safe.
 */
final class PeerOutbox {

    private static final Logger LOG = LoggerFactory.getLogger(PeerOutbox.class);
    private static final long PAUSE_MILLIS = 500;
    private static final long FIRST_ASK_PAUSE_MILLIS = 250;
    private static final long LONGEST_ASK_PAUSE_MILLIS = 10_000;

    private final String node;
    private final Peers peers;
    private final BiFunction<String, Payload, CompletionStage<Void>> store;
    private final Scheduler scheduler;
    private final SentNotices sent;
    private final NoticeBatcher link;
    private final NoticeBatcher topic;
    private final AtomicLong links = new AtomicLong();
    private final AtomicBoolean hasDropped = new AtomicBoolean();
    private volatile boolean takesMessages;
    private volatile boolean closed;

    /** Whether notices have gone through the light queue since the link last answered. */
    private volatile boolean hasDelays;

    /** Counters for all nodes. */
    record SentNotices(Meters.Counter requests, Meters.Counter byLink, Meters.Counter byTopic, Meters.Counter dropped) {

        SentNotices(Meters meters) {
            this(
                    meters.counter("mqtt_peer_requests"),
                    meters.counter("mqtt_peer_events", "way", "link"),
                    meters.counter("mqtt_peer_events", "way", "topic"),
                    meters.discard("peer_events"));
        }
    }

    PeerOutbox(
            String node,
            Peers peers,
            BiFunction<String, Payload, CompletionStage<Void>> store,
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
        this.link = new NoticeBatcher(this::sendOverLink, this::sendThroughQueue, random.nextLong());
        linked();
    }

    /** The gateway may have another version than before: asks whether it takes messages. */
    void linked() {
        takesMessages = false;
        ask(links.incrementAndGet(), FIRST_ASK_PAUSE_MILLIS);
    }

    /** Repeats the question: the gateway may still be starting. */
    private void ask(long ofLink, long pauseMillis) {
        if (closed || links.get() != ofLink) {
            return;
        }
        CompletionStage<Payload> unused = peers.ask(node, Service.MESSAGES, Payload.EMPTY)
                .whenComplete((answer, fault) -> {
                    if (fault == null) {
                        takesMessages = true;
                    } else {
                        long next = Math.min(2 * pauseMillis, LONGEST_ASK_PAUSE_MILLIS);
                        scheduler.after(pauseMillis, () -> ask(ofLink, next));
                    }
                });
    }

    void offer(ArrivalNotice notice) {
        if (peers.isLinked(node)) {
            link.offer(takesMessages ? notice : notice.withoutMessage());
        } else {
            link.beginStream();
            sendThroughQueue(notice);
        }
    }

    /** See {@link NoticeBatcher#whenAnswered}. Notices that go through RocketMQ are not waited for. */
    @Nullable
    CompletionStage<Void> whenAnswered() {
        return link.whenAnswered();
    }

    /** Whether the latest notices may not have reached the gateway, although no publisher waits for them. */
    boolean hasDelays() {
        return hasDelays;
    }

    /** Takes longer, so that later notices over the link could overtake this one: they need a new stream. */
    private void sendThroughQueue(ArrivalNotice notice) {
        hasDelays = true;
        topic.offer(notice.withoutMessage());
    }

    private CompletionStage<Payload> sendOverLink(MessageNotices batch) {
        sent.requests().increment();
        CompletionStage<Payload> answered = takesMessages
                ? peers.ask(node, Service.MESSAGES, batch.encode())
                : peers.ask(node, Service.ARRIVALS, ArrivalNotice.encode(batch.notices()));
        return answered.whenComplete((answer, fault) -> {
            if (fault == null) {
                hasDelays = false;
                sent.byLink().add(batch.notices().size());
            } else {
                LOG.debug(
                        "node={} notices={} not sent over the link: {}",
                        node,
                        batch.notices().size(),
                        fault.toString());
            }
        });
    }

    private CompletionStage<Void> store(List<ArrivalNotice> notices) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        List<ArrivalNotice> all = new ArrayList<>(notices);
        if (hasDropped.getAndSet(false)) { // notices are dropped while others wait, so a batch follows
            all.add(notices.get(0).asLost(ArrivalNotice.SOME_DROPPED));
        }
        attempt(notices.size(), ArrivalNotice.encode(all), done);
        return done;
    }

    /** Retries as long as the node lives. Meanwhile the next batch grows up to its limit. */
    private void attempt(int count, Payload notices, CompletableFuture<Void> done) {
        if (closed) {
            done.complete(null);
            return;
        }
        CompletionStage<Void> unused = CompletableFuture.completedFuture(notices)
                .thenCompose(each -> store.apply(node, each)) // in a stage, to retry after exceptions, too
                .whenComplete((stored, fault) -> {
                    GatewayException cause = fault == null ? null : GatewayException.of(fault);
                    if (cause == null) {
                        sent.byTopic().add(count);
                        done.complete(null);
                    } else if (cause.category() == Category.RETRY) {
                        LOG.debug("node={} notices={} not stored yet: {}", node, count, cause.toString());
                        scheduler.after(PAUSE_MILLIS, () -> attempt(count, notices, done));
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
