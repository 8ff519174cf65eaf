// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.faults.Fault.Kind;
import org.jspecify.annotations.Nullable;

/**
 * Makes the faults of a run from a seed. At most two last at a time, of different families, so that a majority of the
 * metadata members and one of several brokers always run.
 */
record FaultSchedule(int gateways, int brokers, Replication replication, boolean hasFront) {
    private static final int SHORTEST_MILLIS = 1_000;
    private static final int LONGEST_MILLIS = 12_000;
    private static final int MOST_DELAY_MILLIS = 300;
    private static final int LEAST_BYTES = 50_000;
    private static final int MOST_BYTES = 1_000_000;
    private static final int TRIES = 50;
    private static final int LONGEST_PLANNED_MILLIS = 4_000;

    /** About five other faults fit between two series of planned ones. */
    private static final int GAPS_PER_SERIES = 7;

    /** The values of {@code --planned}. */
    static final List<String> PLANNED = List.of("one", "in-turn", "together", "drain");

    /**
     * The same arguments give the same faults. An upgrade comes first and is always complete, so that the other faults
     * test this release and not the former one.
     *
     * @param millis the last fault begins before
     * @param gapMillis from the beginning of one fault to that of the next, at least; at most twice that
     * @param kinds none: no faults
     */
    List<Fault> make(long seed, int millis, int gapMillis, Set<Kind> kinds) {
        Random random = new Random(seed);
        List<Kind> choices =
                kinds.stream().filter(kind -> !kind.changesRelease()).sorted().toList();
        List<Fault> faults = new ArrayList<>();
        int at = gapMillis / 2 + random.nextInt(gapMillis / 2 + 1);
        if (kinds.contains(Kind.GO_BACK)) {
            at = addRestarts(faults, Kind.UPGRADE, targets(Kind.UPGRADE), at, gapMillis);
            at = addRestarts(faults, Kind.GO_BACK, targets(Kind.GO_BACK), at, gapMillis);
        }
        if (kinds.contains(Kind.UPGRADE)) {
            at = addRestarts(faults, Kind.UPGRADE, targets(Kind.UPGRADE), at, gapMillis);
            // The gateways start again, without compatibleWith.
            at = addRestarts(faults, Kind.UPGRADE, numbered("gateway", gateways), at, gapMillis);
            if (hasFront) {
                at = addRestarts(faults, Kind.UPGRADE, List.of(Layout.FRONT.toString()), at, gapMillis);
            }
        }
        while (at < millis && !choices.isEmpty()) {
            Fault fault = fault(random, faults, at, choices);
            if (fault != null) {
                faults.add(fault);
            }
            at += gapMillis + random.nextInt(gapMillis + 1);
        }
        return faults;
    }

    /** Returns when the next fault may begin. */
    private static int addRestarts(List<Fault> faults, Kind kind, List<String> targets, int atMillis, int gapMillis) {
        for (int i = 0; i < targets.size(); i++) {
            faults.add(new Fault(faults.size() + 1, atMillis + i * gapMillis, 0, kind, targets.get(i), 0, 0));
        }
        return atMillis + targets.size() * gapMillis;
    }

    /**
     * Adds planned faults in series, since each series must wait for a calm cluster. They take no time of the schedule, which
     * so has more faults than a run reaches. The first series follows an upgrade, which the end of the run must not cut short.
     *
     * @param planned some of {@link #PLANNED}; each series has them all
     */
    List<Fault> withPlanned(List<Fault> others, long seed, int millis, int gapMillis, List<String> planned) {
        Random random = new Random(seed);
        List<Fault> all = new ArrayList<>(others);
        int period = others.isEmpty() ? LONGEST_PLANNED_MILLIS * planned.size() : GAPS_PER_SERIES * gapMillis;
        int upgraded = others.stream()
                .filter(fault -> fault.kind().changesRelease())
                .mapToInt(Fault::atMillis)
                .max()
                .orElse(0);
        for (int at = upgraded; at < millis; at += period) {
            List<String> series = new ArrayList<>(planned);
            Collections.shuffle(series, random);
            for (String name : series) {
                all.add(planned(random, name, others.isEmpty() ? 0 : at));
            }
        }
        all.sort(Comparator.comparingInt(Fault::atMillis));
        return IntStream.range(0, all.size())
                .mapToObj(i -> all.get(i).numbered(i + 1))
                .toList();
    }

    private Fault planned(Random random, String name, int at) {
        Kind kind = name.equals("drain") ? Kind.DRAIN : Kind.RESTART;
        String target = switch (name) {
            case "in-turn" -> Targets.IN_TURN;
            case "together" -> Targets.TOGETHER;
            default -> targets(kind).get(random.nextInt(gateways));
        };
        return new Fault(0, at, random.nextInt(LONGEST_PLANNED_MILLIS), kind, target, 0, 0);
    }

    private @Nullable Fault fault(Random random, List<Fault> before, int at, List<Kind> kinds) {
        List<Fault> lasting =
                before.stream().filter(fault -> fault.endMillis() > at).toList();
        for (int i = 0; i < TRIES && lasting.size() < 2; i++) {
            Kind kind = kinds.get(random.nextInt(kinds.size()));
            int lasts = kind.extraMillis + SHORTEST_MILLIS + random.nextInt(LONGEST_MILLIS - SHORTEST_MILLIS + 1);
            List<String> targets = targets(kind);
            String target = targets.get(random.nextInt(targets.size()));
            boolean slow = kind == Kind.SLOW;
            int delay = slow ? random.nextInt(MOST_DELAY_MILLIS) : 0;
            int bytes = slow ? LEAST_BYTES + random.nextInt(MOST_BYTES - LEAST_BYTES) : 0;
            Fault fault = new Fault(before.size() + 1, at, lasts, kind, target, delay, bytes);
            if (lasting.stream().noneMatch(other -> other.family().equals(fault.family()))) {
                return fault;
            }
        }
        return null;
    }

    private static List<String> inOrder(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private List<String> targets(Kind kind) {
        return switch (kind) {
            case KILL, PAUSE, STOP -> processes();
            case CUT, SILENCE, SLOW -> links();
            case FAILOVER -> List.of(Layout.REPLICATED.toString());
            case READ_ONLY, FULL_DISK, STARVE -> numbered("broker", brokers);
            case EMPTY_DISK -> List.of(Targets.LEADER, Targets.FOLLOWER);
            case UPGRADE ->
                inOrder(Collections.nCopies(Layout.MEMBERS, Targets.NEXT_MEMBER), numbered("gateway", gateways));
            case GO_BACK ->
                inOrder(
                        numbered("gateway", gateways),
                        Collections.nCopies(Layout.MEMBERS, Targets.NEXT_UPGRADED_MEMBER));
            case RESTART, DRAIN -> numbered("gateway", gateways);
        };
    }

    private static List<String> numbered(String role, int count) {
        return IntStream.rangeClosed(1, count).mapToObj(i -> role + "-" + i).toList();
    }

    /** Gateways, members and brokers about equally often, the name server less often. A front gets about a third. */
    private List<String> processes() {
        List<String> targets = new ArrayList<>(List.of("names-1", Targets.LEADER, Targets.LEADER, Targets.FOLLOWER));
        for (int i = 0; i < 3; i++) {
            targets.add("gateway-" + (1 + i % gateways));
        }
        for (int i = 0; i < 2; i++) {
            targets.add("broker-" + (1 + i % brokers));
        }
        if (hasFront) {
            targets.addAll(Collections.nCopies(targets.size() / 2, Layout.FRONT.toString()));
        }
        switch (replication) {
            case SLAVE -> targets.add("slave-1");
            case CONTROLLER -> targets.add(Targets.REPLICA); // a fault of the broker, since its master waits for it
            case NONE -> {}
        }
        return targets;
    }

    private List<String> links() {
        List<String> targets = new ArrayList<>(List.of("meta-leader>meta", "meta-follower>meta"));
        for (int i = 1; i <= gateways; i++) {
            targets.add("clients>gateway-" + i);
            targets.add("gateway-" + i + ">meta");
            targets.add("gateway-" + i + ">broker-" + (1 + i % brokers));
            if (gateways > 1) {
                targets.add("gateway-" + i + ">gateway-" + (1 + i % gateways));
                targets.add("gateway-" + i + ">gateway");
            }
        }
        targets.add("gateway-1>names-1");
        return targets;
    }
}
