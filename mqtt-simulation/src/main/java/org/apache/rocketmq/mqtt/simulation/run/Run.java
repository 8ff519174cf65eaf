// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.simulation.checks.Checks;
import org.apache.rocketmq.mqtt.simulation.checks.Finding;
import org.apache.rocketmq.mqtt.simulation.checks.Limits;
import org.apache.rocketmq.mqtt.simulation.checks.Verdict;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.Backend;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Clients;
import org.apache.rocketmq.mqtt.simulation.clients.Endpoints;
import org.apache.rocketmq.mqtt.simulation.cluster.Age;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.Fault;
import org.apache.rocketmq.mqtt.simulation.faults.FaultLog;
import org.apache.rocketmq.mqtt.simulation.faults.LayoutChange;
import org.apache.rocketmq.mqtt.simulation.faults.LayoutChange.How;
import org.apache.rocketmq.mqtt.simulation.faults.StorageFault;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.kernel.Failure;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerFault;
import org.apache.rocketmq.mqtt.simulation.rocketmq.RocketMq;
import org.apache.rocketmq.mqtt.simulation.rocketmq.StoredMessage;
import org.jspecify.annotations.Nullable;

/** Starts a cluster, performs a plan, lets the faults heal, and judges what the clients have seen. Used once. */
public final class Run {
    static final String OLD_SEEDS = "old seeds";
    static final String WITH_SLASH_IN = "messages with a leading slash in ";
    static final String LOST_ENTRIES = "messages whose entry was lost";

    /** For the recovery of the servers, and again for the delivery of all that is due. */
    private static final int PROGRESS_SECONDS = 180;

    /** The errors with which a gateway tells its operator about a fault. All others are findings. */
    private static final Pattern FAULT_REPORTS = Pattern.compile(
            "has lost its lease|has a stalled index|does not say where its commit log ends|ReplicationWaiter .* waitForSlave");

    private final World world;
    private final Cluster cluster;
    private final Plan<Variant> plan;
    private final List<Finding> findings = new ArrayList<>();
    private final SortedMap<String, Long> counts = new TreeMap<>();
    private @Nullable BridgeScene bridge;
    private @Nullable ForwardMember forward;
    private @Nullable OpeningScene opening;
    private @Nullable Clients twins;

    private Run(World world, Plan<Variant> plan) {
        this.world = world;
        this.plan = plan;
        this.cluster = new Cluster(world, plan.variant());
    }

    public static Outcome of(Plan<Variant> plan) {
        return of(plan, world -> {});
    }

    /** @param observer gets the world before its first event */
    public static Outcome of(Plan<Variant> plan, Consumer<World> observer) {
        try (World world = new World(plan.seed(), Age.WALL_CLOCK.in(plan.variant()), Age.UPTIME.in(plan.variant()))) {
            observer.accept(world);
            return new Run(world, plan).run();
        }
    }

    private Outcome run() {
        try {
            if (cluster.start()) {
                performAndJudge();
            } else {
                world.fail("no-start", String.join("; ", cluster.problems()));
            }
        } catch (RuntimeException e) { // the other seeds of a search must still run
            world.fail(Failure.UNCAUGHT, "the run", e);
        }
        world.failures().stream()
                .filter(failure -> !reportsFault(failure))
                .forEach(failure -> findings.add(findingOf(failure)));
        counts.putAll(cluster.counts().all());
        cluster.rocketMq().brokers().forEach(broker -> counts.put("stored at " + broker.name(), broker.countStored()));
        counts.put(OLD_SEEDS, Age.isOld(plan.variant()) ? 1L : 0L);
        counts.put("events", world.events());
        return new Outcome(findings, counts, Duration.ofNanos(world.nanos()), world.traceHash());
    }

    private void performAndJudge() {
        boolean hasTwins = Twins.areIn(plan.variant());
        if (hasTwins && !cluster.add(Twins.TENANT)) {
            world.fail("no-start", "the tenant exists");
            return;
        }
        world.runFor(Plans.BEGIN.minusNanos(world.nanos()));
        FaultLog faults = new FaultLog(cluster);
        Clients clients = newClients(Tenant.DEFAULT, cluster.endpoints(), 0);
        twins = hasTwins ? newClients(Twins.TENANT, Twins.endpoints(cluster), Twins.FIRST_NUMBER) : null;
        List<Clients> all = twins == null ? List.of(clients) : List.of(clients, twins);
        List<Checks> checks = all.stream()
                .map(each -> new Checks(each.history(), limits(), faults::disturbances))
                .toList();
        Duration end = Duration.ZERO;
        for (Step step : plan.steps()) {
            if (step instanceof OpenTopic open) {
                opening = new OpeningScene(open, cluster, faults);
            }
            world.after(step.at().minus(Plans.BEGIN), () -> perform(step, clients, faults));
            end = Collections.max(List.of(
                    end,
                    step instanceof Fault fault
                            ? step.at().plus(fault.lasts())
                            : step instanceof AddBridge added ? added.end() : step.at()));
        }
        world.runFor(end.minus(Plans.BEGIN));
        if (!await(() -> faults.isHealed() && cluster.problems().isEmpty())) {
            world.fail("no-recovery", PROGRESS_SECONDS + " s after the last fault: " + cluster.problems());
            return;
        }
        if (opening != null) { // its copy can meet a further fault. The findings tell why it does not end
            var _ = await(() -> Objects.requireNonNull(opening).isSettled()
                    && faults.isHealed()
                    && cluster.problems().isEmpty());
        }
        world.note("all faults have healed");
        all.forEach(Clients::calm);
        boolean isSettled =
                await(() -> checks.stream().allMatch(Checks::isSettled) && (bridge == null || bridge.isSettled()));
        for (Checks each : checks) {
            Verdict verdict = each.judge();
            findings.addAll(verdict.findings());
            verdict.counts().forEach((name, count) -> counts.merge(name, count, Long::sum));
        }
        counts.put(
                LOST_ENTRIES,
                clients.history().messages.stream()
                        .filter(each -> each.lostEntries > 0)
                        .count());
        if (twins != null) {
            counts.put(
                    Twins.DELIVERIES,
                    twins.history().messages.stream()
                            .mapToLong(each -> each.deliveries.size())
                            .sum());
        }
        if (opening != null) {
            findings.addAll(opening.findings());
            counts.putAll(opening.counts());
        }
        if (bridge != null) {
            findings.addAll(bridge.findings());
            counts.put("inbound messages of the bridge", (long) bridge.acknowledged());
        }
        if (!isSettled && findings.isEmpty()) {
            world.fail("no-progress", "the clients still wait " + PROGRESS_SECONDS + " s after the recovery");
        }
    }

    private void perform(Step step, Clients clients, FaultLog faults) {
        switch (step) {
            case Fault fault -> {
                world.note("FAULT " + fault);
                counts.merge("faults", 1L, Long::sum);
                fault.inject(cluster, faults);
            }
            case AddBridge added -> {
                world.note("STEP " + step);
                bridge = new BridgeScene(added, cluster, clients.history(), faults::disturbances);
                bridge.begin();
                forward = bridge.member;
            }
            case OpenTopic _ -> {
                world.note("STEP " + step);
                Objects.requireNonNull(opening).open(0);
            }
            case AddForward added -> {
                world.note("STEP " + step);
                forward = added.perform(cluster, clients.history());
            }
            case ChangeForward change -> {
                world.note("STEP " + step);
                if (forward != null) {
                    forward.change(cluster, change, () -> counts.merge("changes of the forward", 1L, Long::sum));
                }
            }
            default -> {
                world.note("STEP " + step);
                Action action = ((ClientStep) step).action();
                clients.perform(action);
                if (twins != null) {
                    Twins.copyOf(action).forEach(twins::perform);
                }
            }
        }
    }

    private boolean await(BooleanSupplier condition) {
        for (int second = 0; second < PROGRESS_SECONDS; second++) {
            world.runFor(Duration.ofSeconds(1));
            if (condition.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }

    private Limits limits() {
        Settings settings = cluster.settings();
        return new Limits(
                settings.metadata().own().timing().nodeLease(),
                settings.connect().commitInterval(),
                settings.connect().retryAfter(),
                settings.connect().restarts().willDelay(),
                cluster.gatewayCount(),
                plan.variant().brokers().size()
                        + (int) changes().filter(How.ADD_BROKER::equals).count(),
                changes().anyMatch(How.SWITCH_BROKER_BY::equals)
                        ? Set.of("firstLevel", "device")
                        : Set.of(plan.variant().brokerBy()),
                settings.connect().maxInflight(),
                settings.connect().protocol().maxBeforeFirstAnswer(),
                plan.variant().survivesFailover()
                        && plan.steps().stream()
                                .noneMatch(step ->
                                        step instanceof StorageFault fault && fault.how() == BrokerFault.POWER_LOSS),
                plan.variant().keys().containsKey("compatibleWith"));
    }

    private Stream<How> changes() {
        return plan.steps().stream().filter(LayoutChange.class::isInstance).map(step -> ((LayoutChange) step).how());
    }

    private Clients newClients(Tenant tenant, Endpoints endpoints, int firstNumber) {
        SimProcess process = cluster.clients().newProcess(tenant.isDefault() ? "clients" : tenant.name());
        RocketMq rocketMq = cluster.rocketMq();
        History history = new History(world::nanos, firstNumber);
        Backend backend =
                (topic, properties, body) -> rocketMq.send(Namespaces.topicIn(tenant, topic), properties, body);
        Clients clients = new Clients(process, cluster.network().of(process), endpoints, backend, history);
        rocketMq.onDestroyed(history::destroyed, history::entryDestroyed);
        rocketMq.onListed(history::listed);
        rocketMq.onStored(message -> {
            if (Namespaces.tenantOf(message.topic()).equals(tenant) && !message.isBrought()) {
                stored(message, history);
            }
        });
        rocketMq.onLost((message, isLost) -> history.lost(Namespaces.local(message.topic()), message.body(), isLost));
        cluster.forEachGroup(group -> {
            group.onLeaseEnd(history.leaseEnds::add);
            group.onCommit((entry, reply) -> entry.commands().forEach(command -> record(command, tenant, history)));
        });
        cluster.metadata().onQueueClaim(history::queueClaimed);
        return clients;
    }

    private static void record(Command command, Tenant tenant, History history) {
        Function<ClientId, String> name = id -> Tenant.of(id).equals(tenant) ? Tenant.local(id.value()) : "";
        if (command instanceof Command.ClaimSession claim) {
            history.claimed(name.apply(claim.client()), claim.node());
        } else if (command instanceof Command.OvertakeSession overtake) {
            record(overtake.claim(), tenant, history);
        } else if (command instanceof Command.ParkSession park) {
            history.parked(name.apply(park.claim().client()));
        } else if (command instanceof Command.UnparkSession unpark) {
            history.moved(name.apply(unpark.parked().client()), unpark.node());
        } else if (command instanceof Command.JoinNode join) {
            history.joined(join.node());
        } else if (command instanceof Command.JoinGroup join) {
            history.joined(join.join().node());
        }
    }

    private void stored(StoredMessage message, History history) {
        String topic = Namespaces.local(message.topic());
        history.arrives(
                topic,
                message.body(),
                Duration.ofMillis(message.sentMillis() - world.startMillis()).toNanos());
        history.stored(topic, message.properties(), message.body());
        history.storedAt(message.broker(), message.body());
        if (message.properties().getOrDefault("originMqttTopic", "").startsWith("/")) {
            counts.merge(WITH_SLASH_IN + topic, 1L, Long::sum);
        }
        if (message.properties().containsKey("__SHARDINGKEY")) {
            history.grouped(topic, message.queueId(), message.body());
        }
    }

    private boolean reportsFault(Failure failure) {
        return failure.kind().equals(Failure.ERROR_LOG)
                && FAULT_REPORTS.matcher(failure.text()).find()
                && plan.steps().stream()
                        .anyMatch(step -> (step instanceof Fault
                                        || (step instanceof OpenTopic open && open.interruption() != null))
                                && step.at().toNanos() <= failure.nanos());
    }

    private static Finding findingOf(Failure failure) {
        Throwable cause = failure.cause();
        String place = cause == null || cause.getStackTrace().length == 0 ? "" : " at " + cause.getStackTrace()[0];
        return new Finding(failure.kind(), failure + place);
    }
}
