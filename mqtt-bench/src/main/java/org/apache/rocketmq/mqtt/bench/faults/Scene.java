// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Pacer;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/**
 * What all clients of a run share: the gateways, the faults so far, and one thread on which clients come and go. That
 * thread also owns the random numbers.
 */
final class Scene {
    static final int KEEP_ALIVE_SECONDS = 5;

    /** The default of nodeLeaseMs. */
    static final Duration LEASE = Duration.ofSeconds(10);

    /** How long a gateway may take to read a message. If it is suspended in this time, it stores the message late. */
    private static final long UNREAD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** From this age on, a front may answer a PINGREQ. */
    private static final long LATE_PING_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /** How long a gateway tries to subscribe before it refuses, and a second more. */
    private static final long SUBSCRIBE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Within this time, brokers register again with a name server that was away. */
    static final long REGISTRATION_NANOS = TimeUnit.SECONDS.toNanos(30);

    final MqttServers gateways;

    final EventLog log;

    final List<InjectedFault> faults = new CopyOnWriteArrayList<>();

    /** What went wrong with the run itself, which then proves nothing. */
    final Queue<String> failures = new ConcurrentLinkedQueue<>();

    /** How gateways broke the protocol to clients that come and go. */
    final Queue<String> violations = new ConcurrentLinkedQueue<>();

    /** Whether the history has every message. */
    final boolean logMessages;

    /** Whether {@link #gateways} is one front. */
    final boolean hasFront;

    private final long slackNanos;

    private final Random random;

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("bench-clients", true));

    Scene(Options options, MqttServers gateways, EventLog log, int seed) {
        this.gateways = gateways;
        this.log = log;
        this.hasFront = options.on("front");
        this.random = new Random(seed);
        this.logMessages = options.get("history").equals("messages");
        this.slackNanos = options.nanos("broker-slack");
    }

    /** Whether a message published at one moment may arrive after one that was published later. */
    boolean mayBeReordered(int qos, long from, long to) {
        return faults.stream()
                .anyMatch(one -> (one.fault.movesTopics() && one.touches(from - slackNanos, to + slackNanos))
                        || (qos == 0 && one.fault.suspendsGateway() && one.touches(from, from + UNREAD_NANOS)));
    }

    /** Whether there was a fault at any time from one moment to the other. */
    boolean hadFault(long from, long to) {
        return faults.stream().anyMatch(fault -> fault.touches(from, to));
    }

    /** The same without planned faults, which excuse only delays. */
    boolean hadUnplannedFault(long from, long to) {
        return unplanned().anyMatch(fault -> fault.touches(from, to));
    }

    private Stream<InjectedFault> unplanned() {
        return faults.stream().filter(one -> !one.isPlanned());
    }

    /** From when on the faults so far, which must be healed, have no consequences. */
    long calmNanos(long now) {
        long after = Math.max(slackNanos, LEASE.toNanos());
        return now
                + unplanned()
                        .mapToLong(one -> one.healed
                                - now
                                + after
                                + (one.fault.family().equals("names") ? REGISTRATION_NANOS : 0))
                        .reduce(0, Math::max);
    }

    /** A front answers a late PINGREQ around a move itself, which does not prove that a gateway has read anything. */
    boolean isAnswerOfGateway(long askedNanos, long now) {
        return !hasFront
                || (now - askedNanos < LATE_PING_NANOS
                        && faults.stream()
                                .noneMatch(one -> one.fault.hindersSubscriptions()
                                        && one.touches(askedNanos - UNREAD_NANOS, now)));
    }

    /** Runs a task on the thread of the scene, unless it has ended. */
    void later(long millis, Runnable task) {
        Runnable guarded = () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                failures.add("a client failed: " + e);
            }
        };
        if (!thread.isShutdown()) {
            var _ = thread.schedule(guarded, millis, TimeUnit.MILLISECONDS);
        }
    }

    /** On the thread of the scene. */
    int between(int least, int most) {
        return least + random.nextInt(most - least + 1);
    }

    /** The same CONNECT in one of both versions. On the thread of the scene. */
    Connect inAnyVersion(Connect connect) {
        return between(0, 1) == 0 ? connect : connect.mqtt5(Versions.RECEIVE_MAXIMUM);
    }

    /** No more clients come and go. */
    void stop() {
        thread.shutdownNow();
        boolean _ = Pacer.await(1, thread::isTerminated);
    }

    /** A SUBSCRIBE needs the metadata, and all gateways have to know of it. */
    boolean mayRefuse() {
        long now = System.nanoTime();
        return unplanned().anyMatch(one -> one.fault.hindersSubscriptions() && one.touches(now - SUBSCRIBE_NANOS, now));
    }
}
