// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.JobLoad;
import org.apache.rocketmq.mqtt.simulation.clients.ParcelLoad;
import org.apache.rocketmq.mqtt.simulation.clients.Scenes;
import org.apache.rocketmq.mqtt.simulation.clients.Slashes;
import org.apache.rocketmq.mqtt.simulation.clients.Workload;
import org.apache.rocketmq.mqtt.simulation.cluster.Age;
import org.apache.rocketmq.mqtt.simulation.cluster.Topology;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.AddGroups;
import org.apache.rocketmq.mqtt.simulation.faults.Family;
import org.apache.rocketmq.mqtt.simulation.faults.Fault;
import org.apache.rocketmq.mqtt.simulation.faults.FaultChoice;
import org.apache.rocketmq.mqtt.simulation.faults.LayoutChange;
import org.apache.rocketmq.mqtt.simulation.faults.SickHost;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.SeededRandom;
import org.apache.rocketmq.mqtt.simulation.kernel.Shrinker;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.jspecify.annotations.Nullable;

/** Derives the plan of a run from its seed. */
public final class Plans {
    /** The cluster has started by then, so a story has the same times as the log. */
    static final Duration BEGIN = Duration.ofSeconds(5);

    static final int SHRINK_RUNS = 150;

    private static final int SHORTEST_MILLIS = 15_000;
    private static final int LONGEST_MILLIS = 35_000;
    /** The clients, and any forward or bridge, work before a host gets sick. */
    private static final int EARLIEST_SICKNESS_MILLIS = 4_000;
    /** The load also meets its return. */
    private static final int AFTER_SICKNESS_MILLIS = 3_000;

    /** Topics can begin with a slash if the seed ends with one of these digits. */
    private static final Set<Integer> ENDS_WITH_SLASHES = Set.of(3, 4, 6);

    /** When a run has further groups of the metadata. */
    public enum Groups {
        NONE,
        FROM_START,
        ADDED,
        BOTH
    }

    /** Whether the numbers of a cluster start at 0, or at an {@link Age}. */
    public enum Start {
        NEW,
        OLD
    }

    private Plans() {}

    public static Plan<Variant> of(long seed) {
        return of(seed, null, null);
    }

    /** The seed chooses what is null. */
    public static Plan<Variant> of(long seed, @Nullable Variant wanted, @Nullable List<Family> families) {
        return of(seed, wanted, families, null, null);
    }

    /**
     * The seed chooses further groups and an old age only together with the variant, and adds groups only together with the
     * faults. The age does not change the steps.
     */
    public static Plan<Variant> of(
            long seed,
            @Nullable Variant wanted,
            @Nullable List<Family> families,
            @Nullable Groups wantedGroups,
            @Nullable Start wantedStart) {
        boolean isSick = families == null ? Math.floorMod(seed, 10) == 9 : families.contains(Family.SICK_HOST);
        Variant variant = wanted == null
                ? installed(
                        Variant.random(new SeededRandom(seed, "variant")),
                        new SeededRandom(seed, "installation"),
                        wantedGroups == null,
                        isSick)
                : wanted;
        RandomGenerator division = new SeededRandom(seed, "groups");
        Groups drawn = division.nextInt(4) == 0 && wanted == null
                ? Groups.values()[families == null && !isSick ? division.nextInt(1, 4) : 1]
                : Groups.NONE;
        Groups groups =
                variant.topology() == Topology.SEPARATE ? Objects.requireNonNullElse(wantedGroups, drawn) : Groups.NONE;
        if (groups == Groups.FROM_START || groups == Groups.BOTH) {
            variant = variant.with(Variant.FURTHER_GROUPS, Integer.toString(division.nextInt(1, 4)));
        }
        RandomGenerator sickness = new SeededRandom(seed, "sickness");
        SickHost sick = isSick
                ? SickHost.random(
                        sickness,
                        variant,
                        BEGIN.plusMillis(sickness.nextInt(EARLIEST_SICKNESS_MILLIS, 2 * EARLIEST_SICKNESS_MILLIS)))
                : null;
        long millis = sick == null
                ? new SeededRandom(seed, "length").nextInt(SHORTEST_MILLIS, LONGEST_MILLIS)
                : sick.to().minus(BEGIN).toMillis() + AFTER_SICKNESS_MILLIS;
        FaultChoice choice = new FaultChoice(new SeededRandom(seed, "faults"), variant);
        List<Family> chosen = families != null ? families : isSick ? List.of() : choice.families();
        List<Fault> faults = new ArrayList<>(choice.faults(
                chosen.stream().filter(each -> each != Family.SICK_HOST).toList(), BEGIN, millis));
        if (sick != null) {
            faults.addAll(sick.faults());
        }
        if (groups == Groups.ADDED || groups == Groups.BOTH) {
            faults.add(new AddGroups(BEGIN.plusMillis(division.nextLong(1_000, millis / 2)), Duration.ofSeconds(12)));
        }
        boolean hasSlashes = ENDS_WITH_SLASHES.contains(Math.floorMod(seed, 10));
        RandomGenerator upgrade = new SeededRandom(seed, "upgrade");
        if (hasSlashes && wanted == null && families == null && upgrade.nextInt(3) == 0) {
            variant = variant.with(Variant.COMPATIBLE_WITH, "6");
            faults.addAll(choice.withRollingRestart(
                    BEGIN.plusMillis(upgrade.nextLong(1_000, millis / 3)), LayoutChange.How.END_UPGRADE));
        }
        Workload workload = new Workload(
                new SeededRandom(seed, "workload"),
                new Slashes(
                        hasSlashes ? new SeededRandom(seed, "slashes") : null,
                        variant.keys().containsKey(Variant.COMPATIBLE_WITH)));
        List<ClientStep> load = new ArrayList<>(workload.steps(Duration.ofMillis(millis)));
        Scenes scenes = new Scenes(new SeededRandom(seed, "scenes"), millis);
        scenes.addUsual(variant.retryInterval().toMillis());
        for (Fault fault : faults) {
            Duration from = fault.at().minus(BEGIN);
            load.addAll(workload.during(from, from.plus(fault.lasts())));
            scenes.addForFault(from.toMillis(), from.plus(fault.lasts()).toMillis(), fault.gateway());
        }
        faults.stream()
                .mapToLong(fault -> fault.at().plus(fault.lasts()).minus(BEGIN).toMillis())
                .max()
                .ifPresent(scenes::addAfterFaults);
        if (sick != null) {
            scenes.addForSickHost(sick.from().minus(BEGIN).toMillis(), millis, sick.gateway());
        }
        timesForRules(seed, millis, faults).forEach(scenes::addRule);
        load.addAll(scenes.steps());
        for (Fault fault : faults) {
            Duration from = fault.at().minus(BEGIN);
            load.addAll(workload.commandsDuring(from, from.plus(fault.lasts())));
        }
        List<Duration> begins =
                faults.stream().map(fault -> fault.at().minus(BEGIN)).toList();
        load.addAll(workload.interruptions(new SeededRandom(seed, "interruptions"))
                .steps(Duration.ofMillis(millis), begins));
        RandomGenerator jobs = new SeededRandom(seed, "jobs");
        if (jobs.nextInt(3) == 0) {
            load.addAll(new JobLoad(jobs).steps(millis, begins));
        }
        RandomGenerator parcels = new SeededRandom(seed, "parcels");
        if (parcels.nextInt(3) == 0) {
            load.addAll(new ParcelLoad(parcels).steps(millis, begins));
        }
        List<Step> steps = new ArrayList<>(faults);
        load.forEach(step -> steps.add(new ClientStep(BEGIN.plus(step.at()), step.action())));
        RandomGenerator operator = new SeededRandom(seed, "operator");
        long latest = isSick ? EARLIEST_SICKNESS_MILLIS / 2 : millis / 3;
        int rarity = isSick ? 2 : 4;
        RandomGenerator changes = new SeededRandom(seed, "changes of forwards");
        if (operator.nextInt(rarity) == 0) {
            steps.add(AddForward.random(BEGIN.plusMillis(operator.nextLong(latest)), operator, !isSick));
            steps.addAll(ChangeForward.random(changes, BEGIN.plusMillis(latest), millis - latest, faults, true));
        } else if (operator.nextInt(rarity) == 0) {
            steps.add(AddBridge.random(
                    operator,
                    BEGIN.plusMillis(operator.nextLong(latest)),
                    millis * 2 / 3,
                    !faults.isEmpty() && !isSick));
            steps.addAll(ChangeForward.random(changes, BEGIN.plusMillis(latest), millis - latest, faults, false));
        }
        RandomGenerator opening = new SeededRandom(seed, "opening");
        if (wanted == null && opening.nextInt(4) == 0) {
            variant = OpenTopic.addTo(variant);
            steps.addAll(OpenTopic.random(
                    opening,
                    millis,
                    faults.stream().noneMatch(LayoutChange.class::isInstance),
                    !variant.keys().containsKey("compatibleWith"),
                    !faults.isEmpty() && !isSick));
        }
        if (wanted == null && new SeededRandom(seed, "release").nextBoolean()) {
            variant = new Variant(
                    variant.brokers().stream().map(BrokerSetup::inNextRelease).toList(), variant.keys());
        }
        RandomGenerator age = new SeededRandom(seed, "age");
        Start start =
                Objects.requireNonNullElse(wantedStart, age.nextBoolean() && wanted == null ? Start.OLD : Start.NEW);
        return new Plan<>(seed, start == Start.OLD ? Age.addTo(variant, age) : variant, steps);
    }

    /** As users install it. */
    private static Variant installed(
            Variant drawn, RandomGenerator random, boolean mayHaveNodes, boolean needsSeveral) {
        Variant variant = drawn;
        int topology = random.nextInt(20);
        if (topology < 9 && mayHaveNodes) {
            variant = variant.with(
                    Variant.TOPOLOGY, (topology < 6 || needsSeveral ? Topology.EQUAL_NODES : Topology.SINGLE).name());
        }
        var _ = random.nextInt(5); // without this draw, the seeds that tests name would mean other runs
        return random.nextInt(12) == 0 ? Twins.addTo(variant) : variant;
    }

    /** A shorter plan that still has a finding of this kind. */
    public static Plan<Variant> shrink(Plan<Variant> plan, String kind, int maxRuns) {
        Predicate<Plan<Variant>> fails = candidate -> Run.of(candidate).has(kind);
        Plan<Variant> best = plan;
        // Each fault that goes makes the further runs cheaper.
        for (Step step : plan.steps()) {
            if (step instanceof Fault) {
                Plan<Variant> without = best.withSteps(
                        best.steps().stream().filter(each -> !each.equals(step)).toList());
                best = fails.test(without) ? without : best;
            }
        }
        return withSimplestVariant(Shrinker.shrink(best, fails, maxRuns), fails);
    }

    private static Plan<Variant> withSimplestVariant(Plan<Variant> plan, Predicate<Plan<Variant>> fails) {
        return plan.variant().simpler().stream()
                .map(variant -> new Plan<>(plan.seed(), variant, plan.steps()))
                .filter(fails)
                .findFirst()
                .map(simpler -> withSimplestVariant(simpler, fails))
                .orElse(plan);
    }

    /** One time at random, and two without a fault if there are any. */
    private static LongStream timesForRules(long seed, long millis, List<Fault> faults) {
        SeededRandom random = new SeededRandom(seed, "rules");
        return LongStream.concat(
                LongStream.of(random.nextLong(millis)),
                random.longs(20, 0, millis)
                        .filter(time -> faults.stream().allMatch(fault -> {
                            long from = fault.at().minus(BEGIN).toMillis();
                            return time + Scenes.RULE_MILLIS < from
                                    || time > from + fault.lasts().toMillis() + Scenes.RECOVERED_MILLIS;
                        }))
                        .limit(2));
    }
}
