// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.PeerService;
import org.apache.rocketmq.mqtt.common.model.FormerPlace;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerListener;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.log.Restoration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the messages again that a broker has lost, from their {@link Spares}. They keep their keys and their order, and
 * name their {@link FormerPlace}s.
 *
 * <p>New messages for that broker wait meanwhile, so that they overtake nothing. A publisher may have moved during the
 * failure, so they also wait for the other gateways. The scheduler owns the state.
 */
final class Restorer implements BrokerListener {
    private static final Logger LOG = LoggerFactory.getLogger(Restorer.class);
    private static final long TURN_MILLIS = 50;
    private static final long PAUSE_MILLIS = 500;
    /** A gateway that restores nothing for this time holds no other message back. */
    private static final Duration LONGEST_STANDSTILL = Duration.ofSeconds(4);
    /** After this time, any broker may store the messages, and sessions stop waiting for them. */
    static final Duration PATIENCE = Duration.ofMinutes(1);
    /** Of one round, so that the encoded messages take little memory. */
    private static final int MOST_MESSAGES = 4_096;

    private static final PeerService<Question, Progress> SERVICE = new PeerService<>(
            Peers.Service.RESTORING,
            Codec.record(Question.class, Codec.TEXT, Codec.NUMBER),
            Codec.TEXT.as(Progress::valueOf, Progress::name));

    private final Pipeline pipeline;
    private final Cluster cluster;
    private final Spares spares;
    private final Nodes nodes;
    private final Peers peers;
    private final Scheduler scheduler;
    private final Meters.Counter restored;
    private final Meters.Counter givenUp;
    private final Map<Broker, Job> jobs = new ConcurrentHashMap<>();

    private record Question(String broker, long generation) {}

    /** The names are part of the protocol between gateways. */
    private enum Progress {
        BUSY,
        /** It has lost messages, and cannot store them at present. */
        STUCK,
        DONE
    }

    /** @param pipeline not that of new messages, in which a lost message would queue behind those that wait for it */
    Restorer(Pipeline pipeline, Peers peers, Meters meters) {
        this.pipeline = pipeline;
        this.cluster = pipeline.senders().cluster();
        this.spares = pipeline.senders().spares();
        this.nodes = pipeline.senders().context().nodes();
        this.scheduler = pipeline.senders().context().scheduler();
        this.peers = peers;
        this.restored = meters.counter("mqtt_spare_restored");
        this.givenUp = meters.discard("reference_lost");
        spares.whenLate(this::onLoss);
        SERVICE.serve(
                peers, (node, question) -> Stages.start(() -> answer(question), task -> scheduler.after(0, task)));
    }

    @Override
    public void onLoss(Broker broker) {
        scheduler.after(0, () -> jobOf(broker).begin());
    }

    private Job jobOf(Broker broker) {
        return jobs.computeIfAbsent(broker, Job::new);
    }

    /** The messages that are lost, and not stored again yet. Any thread. */
    int waiting() {
        return jobs.values().stream().mapToInt(job -> job.count.get()).sum();
    }

    private CompletionStage<Progress> answer(Question question) {
        Broker broker = cluster.broker(question.broker);
        if (broker == null) {
            return CompletableFuture.completedStage(Progress.DONE);
        }
        if (broker.logGeneration() < question.generation) {
            return cluster.commitLogs()
                    .adopt(broker)
                    .thenApply(read -> broker.logGeneration() < question.generation ? Progress.STUCK : Progress.BUSY);
        }
        Job job = jobOf(broker);
        job.begin();
        return CompletableFuture.completedStage(job.progress());
    }

    /** The lost messages of one broker. */
    private final class Job {
        private final Broker broker;
        private List<Spare> lost = new ArrayList<>();
        private final AtomicInteger count = new AtomicInteger();
        private long generation = -1;
        private long begunNanos;
        private volatile long movedNanos;
        private boolean isStoring;

        Job(Broker broker) {
            this.broker = broker;
        }

        /** Takes what is lost by now. Harmless if it is repeated. */
        void begin() {
            long now = broker.logGeneration();
            List<Spare> further = spares.takeLost(broker);
            if (!further.isEmpty()) {
                LOG.warn("broker={} has lost {} acknowledged messages, which are stored again", broker, further.size());
                lost.addAll(further);
                // Those of a second loss include restored ones, which are older than all that still wait.
                lost.sort(Comparator.comparingLong(Spare::firstPlace));
                count.addAndGet(further.size());
                begunNanos = cluster.host().nanos();
                movedNanos = begunNanos;
                storeNext();
            }
            if (now != generation) {
                generation = now;
                watch(now, cluster.host().nanos());
            }
        }

        Progress progress() {
            if (count.get() == 0) {
                return Progress.DONE;
            }
            return cluster.host().nanos() - movedNanos < LONGEST_STANDSTILL.toNanos() ? Progress.BUSY : Progress.STUCK;
        }

        private void storeNext() {
            if (isStoring || lost.isEmpty()) {
                return;
            }
            isStoring = true;
            List<Spare> round = List.copyOf(lost.subList(0, Math.min(lost.size(), MOST_MESSAGES)));
            lost = new ArrayList<>(lost.subList(round.size(), lost.size()));
            boolean insists = cluster.host().nanos() - begunNanos < PATIENCE.toNanos();
            CompletionStage<?> _ = Stages.start(
                            () -> Stages.results(round.stream()
                                    .map(each -> store(each, insists))
                                    .toList()),
                            pipeline.senders().context().loops().main::post)
                    .thenAccept(areOver -> scheduler.after(0, () -> endRound(round, areOver)));
        }

        /** Completes with false if the message must be tried again. Never fails. */
        private CompletionStage<Boolean> store(Spare spare, boolean insists) {
            CompletionStage<Void> stored = Stages.invoke(() -> switch (spare) {
                case MessageSpare message -> pipeline.restore(message, broker, insists);
                case RequestSpare request -> pipeline.restore(request, broker, insists);
                case Spare.OfEvents events -> events.storeAgain().get();
            });
            return stored.handle((done, fault) -> {
                if (fault == null) {
                    restored.increment();
                    movedNanos = cluster.host().nanos();
                    return true;
                }
                // A new master may refuse at first what it takes later, for example until it has the access rules.
                if (insists || GatewayException.of(fault).category() == Category.RETRY) {
                    LOG.debug("broker={} topic={} is not restored yet: {}", broker, spare.topic(), fault.toString());
                    return false;
                }
                givenUp.increment();
                LOG.error(
                        "broker={} topic={} an acknowledged message is lost: {}",
                        broker,
                        spare.topic(),
                        fault.toString());
                return true;
            });
        }

        private void endRound(List<Spare> round, List<Boolean> areOver) {
            List<Spare> again = IntStream.range(0, round.size())
                    .filter(index -> !areOver.get(index))
                    .mapToObj(round::get)
                    .toList();
            lost.addAll(0, again);
            count.addAndGet(again.size() - round.size());
            scheduler.after(again.isEmpty() ? 0 : PAUSE_MILLIS, () -> {
                isStoring = false;
                storeNext();
            });
        }

        /** Tells the broker's {@link Restoration} how far all gateways are, until they are done. */
        private void watch(long watched, long sinceNanos) {
            CompletionStage<?> _ = Stages.results(askOthers(watched))
                    .thenAccept(others -> scheduler.after(0, () -> {
                        Set<Progress> all = EnumSet.of(progress());
                        all.addAll(others);
                        boolean isOverdue = cluster.host().nanos() - sinceNanos > PATIENCE.toNanos();
                        if (all.equals(Set.of(Progress.DONE)) || isOverdue) {
                            broker.restoration().finish(watched);
                            return;
                        }
                        if (!all.contains(Progress.BUSY)) {
                            broker.restoration().open(watched);
                        }
                        if (watched == generation) {
                            scheduler.after(
                                    all.contains(Progress.BUSY) ? TURN_MILLIS : PAUSE_MILLIS,
                                    () -> watch(watched, sinceNanos));
                        }
                    }));
        }

        /** Gateways of the last release do not know the question, and count as stuck. */
        private List<CompletionStage<Progress>> askOthers(long watched) {
            return nodes.living().stream()
                    .map(Nodes.Node::name)
                    .filter(node -> !node.equals(nodes.self()) && !peers.hasStopped(node))
                    .map(node -> peers.isLinked(node)
                            ? SERVICE.ask(peers, node, new Question(broker.name(), watched))
                                    .exceptionally(fault -> {
                                        LOG.debug(
                                                "node={} does not tell whether it restores messages: {}",
                                                node,
                                                fault.toString());
                                        return Progress.STUCK;
                                    })
                            : CompletableFuture.completedStage(Progress.STUCK))
                    .toList();
        }
    }
}
