// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.store;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.PeerService;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Put;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the message that is retained last in a topic also be stored last, so that subscribers end on it. A message that replaces
 * that of another writer waits until each gateway has finished its lower revisions of the topic. Each wait is for an earlier
 * write, so they form no cycle. See ADR 009.
 *
 * <p>One for each gateway. Owns its writes until they are stored. Guarded by this, but completes no stage under the lock.
 */
public final class RetainedOrder {
    /** An earlier message of QoS 2 can wait as long as its broker is away. */
    static final Duration LONGEST_WAIT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(RetainedOrder.class);
    private static final Backoff PAUSES = new Backoff(50, 250);
    private static final PeerService<Question, Boolean> FINISH_EARLIER = new PeerService<>(
            Peers.Service.EARLIER_RETAINED,
            Codec.record(Question.class, Codec.TEXT.as(TopicName::new, TopicName::value), Codec.I64),
            Codec.FLAG);

    private final RetainedStore store;
    private final Host host;
    private final Map<TopicName, Topic> topics = new HashMap<>();
    /** The writes of each publisher that have no answer of the store. */
    private final Map<Object, Unanswered> publishers = new HashMap<>();

    private long begun;
    private volatile @Nullable Cluster cluster;

    public record Question(TopicName topic, long revision) {}

    private record Cluster(Peers peers, Nodes nodes, Meters.Counter givenUp) {}

    /** @param sequence -1 if they have several */
    private record Unanswered(int sequence, int count) {}

    /** @param lastWrite later writes have higher revisions */
    private record Waiter(long lastWrite, CompletableFuture<Void> done) {}

    private static final class Topic {
        final Set<Write> unanswered = new LinkedHashSet<>(2);
        final TreeSet<Write> unstored = new TreeSet<>(
                Comparator.<Write>comparingLong(each -> each.revision).thenComparingLong(each -> each.number));
        /** By revision. */
        final TreeMap<Long, Waiter> waiters = new TreeMap<>();
        /** The latest write that follows another writer. */
        @Nullable
        Write deciding;

        boolean hasFinished(long revision, Waiter waiter) {
            return (unanswered.isEmpty() || unanswered.iterator().next().number > waiter.lastWrite)
                    && (unstored.isEmpty() || unstored.first().revision >= revision);
        }
    }

    public RetainedOrder(RetainedStore store, Host host) {
        this.store = store;
        this.host = host;
    }

    /** For reads, and for writes that need no order. */
    public RetainedStore store() {
        return store;
    }

    /** To be called before the first connection to a peer. */
    public void connect(Peers peers, Nodes nodes, Meters.Counter givenUp) {
        cluster = new Cluster(peers, nodes, givenUp);
        FINISH_EARLIER.serve(peers, (node, question) -> finishedHere(question).thenApply(done -> true));
    }

    /** Whether the store knows {@link Precedence.Rule#COMPARED_SERVICE}. */
    public boolean comparesServices() {
        Cluster others = cluster;
        return others == null || others.nodes.allSupport(Feature.FORMAT_7);
    }

    /**
     * The caller must {@linkplain Write#finish finish} the result.
     *
     * @param publisher equal for messages that are stored in the order of their {@link Write#put}
     */
    public Write newWrite(TopicName topic, Object publisher) {
        return new Write(topic, publisher);
    }

    /** One message, from before it is retained until it is stored. */
    public final class Write {
        private final TopicName topic;
        private final Object publisher;
        private long number;
        private long revision;
        private boolean isFinished;
        private volatile @Nullable CompletableFuture<Void> turn;
        private volatile Precedence.@Nullable Rival rival;

        private Write(TopicName topic, Object publisher) {
            this.topic = topic;
            this.publisher = publisher;
        }

        /** To be called once; see {@link RetainedStore#put}. */
        public CompletionStage<Long> put(Message message, Origin origin, Precedence precedence) {
            begin(this);
            return Stages.invoke(() -> store.put(message, origin, precedence))
                    .whenComplete((put, fault) -> answered(this, fault == null ? put : new Put(0, false)))
                    .thenApply(Put::revision);
        }

        /**
         * After {@link #put}: null unless the message follows that of another writer. It may then be stored when this
         * completes, and subscribers must read it, because the other may not be announced yet. Never fails.
         */
        public @Nullable CompletionStage<Void> turn() {
            return turn;
        }

        /** After {@link #put}: see {@link Put#rival}. */
        public Precedence.@Nullable Rival rival() {
            return rival;
        }

        /** The message is stored, or will not be. May be called again. */
        public void finish() {
            synchronized (RetainedOrder.this) {
                isFinished = true;
                Topic writes = topics.get(topic);
                if (writes == null || !(writes.unanswered.remove(this) || writes.unstored.remove(this))) {
                    return;
                }
            }
            endWaits(topic);
        }
    }

    private synchronized void begin(Write write) {
        write.number = ++begun;
        Unanswered own = publishers.merge(
                write.publisher,
                new Unanswered(store.sequenceOf(write.topic), 1),
                (earlier, next) ->
                        new Unanswered(earlier.sequence == next.sequence ? next.sequence : -1, earlier.count + 1));
        // Otherwise it may be retained before a message that it is stored behind, and a wait for it could close a
        // cycle.
        if (own.sequence >= 0 && !write.isFinished) {
            topics.computeIfAbsent(write.topic, first -> new Topic()).unanswered.add(write);
        }
    }

    private void answered(Write write, Put put) {
        CompletableFuture<Void> turn = put.followsOther() ? new CompletableFuture<>() : null;
        CompletableFuture<Void> replaced = null;
        write.turn = turn;
        write.rival = put.rival();
        synchronized (this) {
            publishers.computeIfPresent(
                    write.publisher,
                    (same, all) -> all.count == 1 ? null : new Unanswered(all.sequence, all.count - 1));
            Topic writes = topics.get(write.topic);
            if (writes != null && writes.unanswered.remove(write) && put.revision() > 0) {
                write.revision = put.revision();
                writes.unstored.add(write);
                if (turn != null && (writes.deciding == null || writes.deciding.revision < put.revision())) {
                    replaced = writes.deciding == null ? null : writes.deciding.turn;
                    writes.deciding = write;
                }
            }
        }
        endWaits(write.topic);
        if (replaced != null) { // or a fleet that shares a topic would store one message at a time
            replaced.complete(null);
        }
        if (turn != null) {
            await(new Question(write.topic, put.revision()), turn);
        }
    }

    private void await(Question question, CompletableFuture<Void> turn) {
        Cluster others = cluster;
        List<CompletionStage<?>> earlier = new ArrayList<>(List.of(finishedHere(question)));
        if (others != null) {
            others.nodes.living().stream()
                    .map(Nodes.Node::name)
                    .filter(node -> !node.equals(others.nodes.self()))
                    .forEach(node -> earlier.add(finishedAt(others, node, question, turn)));
        }
        CompletableFuture<Void> all = Stages.all(earlier).toCompletableFuture();
        CompletionStage<Void> _ = (all.isDone() ? all : host.within(LONGEST_WAIT, all)).whenComplete((done, fault) -> {
            if (turn.complete(null) && fault != null && others != null) {
                others.givenUp.increment();
                LOG.debug("topic={} an older retained message may be stored last", question.topic, fault);
            }
        });
    }

    private CompletionStage<Boolean> finishedAt(
            Cluster others, String node, Question question, CompletableFuture<Void> turn) {
        return new Retry(
                        PAUSES,
                        (millis, task) -> {
                            var _ = host.after(Duration.ofMillis(millis), task);
                        },
                        () -> !turn.isDone() && others.peers.isLinked(node))
                .run(failures -> others.peers.hasStopped(node)
                        ? CompletableFuture.completedStage(true)
                        : FINISH_EARLIER.ask(others.peers, node, question));
    }

    private synchronized CompletionStage<Void> finishedHere(Question question) {
        Topic writes = topics.get(question.topic);
        Waiter waiter = new Waiter(begun, new CompletableFuture<>());
        return writes == null || writes.hasFinished(question.revision, waiter)
                ? CompletableFuture.completedStage(null)
                : writes.waiters.computeIfAbsent(question.revision, first -> waiter).done;
    }

    private void endWaits(TopicName topic) {
        List<Waiter> ended = new ArrayList<>(0);
        synchronized (this) {
            Topic writes = topics.get(topic);
            if (writes == null) {
                return;
            }
            while (!writes.waiters.isEmpty()
                    && writes.hasFinished(
                            writes.waiters.firstKey(),
                            writes.waiters.firstEntry().getValue())) {
                ended.add(writes.waiters.pollFirstEntry().getValue());
            }
            if (writes.unanswered.isEmpty() && writes.unstored.isEmpty()) {
                topics.remove(topic);
            }
        }
        ended.forEach(each -> each.done.complete(null));
    }
}
