// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.SafeEnd;
import org.apache.rocketmq.mqtt.ds.broker.SafeEnds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps acknowledged messages until they are {@linkplain SafeEnd safe} at their brokers. With RocketMQ's defaults, a
 * master confirms a message before its disk and its slaves have it. Waiting for them would delay each PUBACK by up to
 * ten seconds, so the gateway is the second place for that time. The {@link Restorer} stores again what a broker loses.
 *
 * <p>Any thread. The scheduler owns the questions to brokers, and the acknowledgements that wait for memory.
 */
public final class Spares {
    private static final Logger LOG = LoggerFactory.getLogger(Spares.class);
    private static final long TURN_MILLIS = 100;
    /** Brokers flush every 500 ms. */
    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(200);
    /** The share of the limit from which on a broker is asked often. */
    private static final int ASK_SOON_DIVISOR = 16;

    private static final CompletionStage<Void> ROOM = CompletableFuture.completedStage(null);

    private final Cluster cluster;
    private final Scheduler scheduler;
    private final long mostBytes;
    private final Map<Broker, Watch> brokers = new ConcurrentHashMap<>();
    private final Queue<CompletableFuture<Void>> waiting = new ConcurrentLinkedQueue<>();
    private final Meters.Counter waits;
    private volatile Consumer<Broker> onLoss = broker -> {};
    private volatile boolean isStopping;

    Spares(Cluster cluster, Scheduler scheduler, long mostBytes, Meters meters) {
        this.cluster = cluster;
        this.scheduler = scheduler;
        this.mostBytes = mostBytes;
        this.waits = meters.counter("mqtt_spare_waits");
        meters.gauge("mqtt_spare_bytes", () -> bytesAt(broker -> true));
    }

    /** Calls the listener if a broker has lost a message before its spare is added. */
    void whenLate(Consumer<Broker> listener) {
        onLoss = listener;
    }

    public void keep(Broker broker, Spare spare) {
        Watch watch = brokers.get(broker); // takes no lock
        (watch == null ? brokers.computeIfAbsent(broker, Watch::new) : watch).add(spare);
        if (broker.isOfEarlierGeneration(spare.place())) {
            onLoss.accept(broker);
        }
    }

    /** See {@link BrokerSpares#takeLost}. */
    List<Spare> takeLost(Broker broker) {
        Watch watch = brokers.get(broker);
        return watch == null ? List.of() : watch.spares.takeLost();
    }

    /** Whether a stop can still make messages safe. A master without a slave does not return in that time. */
    boolean areWorthAWait() {
        return bytesAt(broker -> broker.answers() || broker.hadSlave()) > 0;
    }

    /** The messages that are not safe yet, by the names of their brokers. */
    Map<String, Integer> counts() {
        Map<String, Integer> counts = new TreeMap<>();
        brokers.forEach((broker, watch) -> counts.put(broker.name(), watch.spares.count()));
        counts.values().removeIf(count -> count == 0);
        return counts;
    }

    /** Completes when a message may be acknowledged. Until then, the window of its client limits further messages. */
    public CompletionStage<Void> awaitRoom() {
        if (!isFull() && waiting.isEmpty()) {
            return ROOM;
        }
        waits.increment();
        CompletableFuture<Void> room = new CompletableFuture<>();
        waiting.add(room);
        if (!isFull()) { // the last turn may have ended meanwhile
            scheduler.after(0, this::endWaits);
        }
        return room;
    }

    /** Counts only brokers that answer. Otherwise one failed broker would stop the PUBACKs of all others. */
    private boolean isFull() {
        return bytesAt(Broker::answers) > mostBytes;
    }

    private long bytesAt(Predicate<Broker> counts) {
        long bytes = 0;
        for (Watch each : brokers.values()) {
            bytes += counts.test(each.spares.broker) ? each.spares.bytes() : 0;
        }
        return bytes;
    }

    private void endWaits() {
        if (!isFull()) {
            for (int due = waiting.size(); due > 0; due--) {
                waiting.remove().complete(null);
            }
        }
    }

    /** From now on, the brokers are urged to make the messages safe. */
    void hurry() {
        isStopping = true;
    }

    /** Asks one broker for as long as it has spares. */
    private final class Watch {
        private final BrokerSpares spares;
        private final AtomicBoolean isRunning = new AtomicBoolean();
        private long askedNanos;
        private volatile boolean isAsking;
        private volatile boolean hasUrged;

        Watch(Broker broker) {
            this.spares = new BrokerSpares(broker);
        }

        void add(Spare spare) {
            spares.add(spare);
            if (hasUrged) {
                hasUrged = false;
            }
            start();
        }

        private void start() {
            if (!isRunning.get() && isRunning.compareAndSet(false, true)) {
                long now = cluster.host().nanos();
                scheduler.after(TURN_MILLIS, () -> {
                    askedNanos = now;
                    turn();
                });
            }
        }

        private void turn() {
            Broker broker = spares.broker;
            if (broker.isForgotten()) {
                spares.clear();
            }
            long now = cluster.host().nanos();
            boolean isUrgent = isStopping || spares.bytes() > mostBytes / ASK_SOON_DIVISOR;
            if (!isAsking
                    && broker.answers()
                    && now - askedNanos >= (isUrgent ? SHORTEST_PAUSE : SafeEnds.USUAL_PAUSE).toNanos()) {
                askedNanos = now;
                ask(broker);
            }
            // Read first: an answer can free the last spares at any time, and the waits must end after that.
            boolean goesOn = spares.bytes() > 0;
            endWaits();
            if (goesOn) {
                scheduler.after(TURN_MILLIS, this::turn);
                return;
            }
            isRunning.set(false);
            if (spares.bytes() > 0) { // it was added just now
                start();
            }
        }

        private void ask(Broker broker) {
            isAsking = true;
            CompletionStage<?> _ = cluster.safeEnds()
                    .ask(broker)
                    .thenAccept(answer -> spares.freeBefore(answer.safe()))
                    .thenCompose(asked -> urgeIfDue(broker))
                    .whenComplete((done, fault) -> {
                        isAsking = false;
                        if (fault != null) {
                            LOG.debug("broker={} does not tell which messages are safe: {}", broker, fault.toString());
                        }
                    });
        }

        /** A small limit can be full before the broker has enough to flush. */
        private CompletionStage<?> urgeIfDue(Broker broker) {
            if (hasUrged || spares.bytes() == 0 || !(isStopping || isFull())) {
                return CompletableFuture.completedStage(null);
            }
            hasUrged = true;
            return cluster.calls().sends().urgeFlush(broker);
        }
    }
}
