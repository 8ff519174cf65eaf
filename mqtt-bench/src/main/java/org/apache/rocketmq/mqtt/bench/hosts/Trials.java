// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.bench.faults.Wait;
import org.apache.rocketmq.mqtt.bench.load.Pacer;

/** Runs one fault after another on the same cluster and fleet. Belongs to the thread of the scenario. */
final class Trials {

    /** A gateway moves its clients at most once a minute, and a member that has given way does not lead for as long. */
    private static final int REST_SECONDS = 62;

    /** Such a member has given way so soon after its fault began. */
    private static final int GIVE_WAY_SECONDS = 5;

    /** Beyond what the verdict allows, so that the next fault still finds a healthy cluster. */
    private static final int PATIENCE_SECONDS = 60;

    /** For the messages that are under way when the load ends. */
    private static final int LAST_MESSAGES_SECONDS = 30;

    private static final int MESSAGE_SECONDS = 3;
    private static final double PAUSE_SECONDS = 0.25;

    /**
     * @param begun by the clock of the logs
     * @param statuses the pages {@code /status} at the end of the fault
     */
    record Trial(Instant begun, History history, List<String> statuses) {}

    private final Injector injector;
    private final Fleet fleet;
    private final CommandService service;
    private final Balancer balancer;
    private final Recorder recorder;
    private double restedAt;
    private double undisturbedSince;

    Trials(Injector injector, Fleet fleet, CommandService service, Balancer balancer, Recorder recorder) {
        this.injector = injector;
        this.fleet = fleet;
        this.service = service;
        this.balancer = balancer;
        this.recorder = recorder;
        this.undisturbedSince = recorder.now();
    }

    /** @throws IOException if the cluster is not well before the fault, or the fault cannot be caused */
    @SuppressWarnings("try") // the load goes on until it is closed
    Trial run(HostFault fault, int seconds) throws IOException {
        Roles roles;
        Instant clock;
        double begun;
        double healed;
        List<CompletableFuture<String>> statuses;
        try (Pacer messages = fleet.load();
                Pacer commands = service.load(fleet.size())) {
            roles = prepare(fault);
            clock = Instant.now();
            begun = recorder.now();
            injector.begin(fault, roles);
            sleepUntil(begun + seconds - 1);
            statuses = Roles.NODES.stream().map(balancer::status).toList();
            sleepUntil(begun + seconds);
            healed = recorder.now();
            injector.heal(fault, roles);
            await(healed + fault.recoverySeconds() + PATIENCE_SECONDS, () -> isWell(healed));
        }
        await(recorder.now() + LAST_MESSAGES_SECONDS, () -> recorder.areMessagesDone(History.NEVER));
        injector.end();
        if (fault.disturbsANode()) {
            restedAt = begun + GIVE_WAY_SECONDS + REST_SECONDS;
            undisturbedSince = recorder.now();
        }
        History history = recorder.take(fault, roles, begun, healed);
        return new Trial(
                clock, history, statuses.stream().map(CompletableFuture::join).toList());
    }

    /** Waits until earlier faults have no effect on this one. */
    private Roles prepare(HostFault fault) throws IOException {
        double loaded = recorder.now();
        fleet.settle();
        sleepUntil(Math.max(restedAt, loaded + MESSAGE_SECONDS + 1));
        if (fault.forgetsIdleConnections()) {
            sleepUntil(undisturbedSince + Injector.FORGET_SECONDS);
        }
        for (int node : fault.maybeSick(roles())) {
            sleepUntil(recorder.latestDisconnect(node) + REST_SECONDS);
        }
        if (!await(recorder.now() + PATIENCE_SECONDS, () -> isWell(loaded))) {
            throw new IOException("the cluster is not well before the fault: " + balancer.states());
        }
        return roles();
    }

    /** A fault of a follower hits the one whose devices have moved least recently. */
    private Roles roles() throws IOException {
        List<Integer> leaders = new ArrayList<>();
        Wait.until("one member leads", () -> {
            leaders.clear();
            Roles.NODES.stream()
                    .filter(node -> balancer.status(node).join().contains("role=LEADER"))
                    .forEach(leaders::add);
            return leaders.size() == 1;
        });
        List<Integer> followers = Roles.NODES.stream()
                .filter(node -> !leaders.contains(node))
                .sorted(Comparator.comparingDouble(recorder::latestDisconnect))
                .toList();
        return new Roles(leaders.get(0), followers.get(0), followers.get(1));
    }

    private boolean isWell(double since) {
        return recorder.areNodesWell(since) && recorder.areMessagesDone(recorder.now() - MESSAGE_SECONDS);
    }

    private void sleepUntil(double time) {
        Pacer.sleep(Math.max(0, time - recorder.now()));
    }

    /** After a fault the caller need not look at the result, because the history shows it to the verdict. */
    private boolean await(double deadline, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            if (recorder.now() > deadline) {
                return false;
            }
            Pacer.sleep(PAUSE_SECONDS);
        }
        return true;
    }
}
