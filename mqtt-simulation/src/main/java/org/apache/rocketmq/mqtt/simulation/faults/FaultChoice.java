// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerFault;

/** Chooses the faults of a run. */
public final class FaultChoice {
    private static final int FIRST_MILLIS = 2_000;
    private static final int MOST_FAULTS = 6;
    private static final int MOST_DRIFT_PER_MILLE = 40;
    /** Two longer leases in a row take long to simulate. */
    private static final Duration SHORT_LEASE = Duration.ofSeconds(5);

    private final RandomGenerator random;
    private final Variant variant;

    public FaultChoice(RandomGenerator random, Variant variant) {
        this.random = random;
        this.variant = variant;
    }

    /** One seed in ten has none, and one in ten all. */
    public List<Family> families() {
        return switch (random.nextInt(10)) {
            case 0 -> List.of();
            case 1 -> List.of(brief());
            default -> Stream.generate(this::family).limit(random.nextInt(1, 5)).toList();
        };
    }

    /** Prefers the families after which another server has the role of the failed one. */
    private Family family() {
        boolean hasController = variant.brokers().stream()
                .anyMatch(broker -> broker.replication().hasController());
        if (hasController && random.nextInt(5) == 0) {
            return Family.FAILOVER;
        }
        return random.nextInt(7) == 0 ? Family.LEASE : oneOf(brief());
    }

    /** Further faults would postpone the time at which the others must have taken over from a sick host. */
    private static Family[] brief() {
        return EnumSet.complementOf(EnumSet.of(Family.SICK_HOST)).toArray(Family[]::new);
    }

    /** The faults begin within the given time. Many begin during the previous one, or while the cluster recovers from it. */
    public List<Fault> faults(List<Family> families, Duration begin, long millis) {
        List<Fault> faults = new ArrayList<>();
        long next = millis;
        for (int left = families.isEmpty() ? 0 : 1 + random.nextInt(MOST_FAULTS);
                left > 0 && faults.size() < MOST_FAULTS;
                left--) {
            long at = next < millis ? next : random.nextLong(FIRST_MILLIS, millis);
            Duration lasts = Durations.random(random);
            faults.addAll(of(families.get(random.nextInt(families.size())), begin.plusMillis(at), lasts));
            next = switch (random.nextInt(4)) {
                case 0 -> at + random.nextLong(lasts.toMillis());
                case 1 -> at + lasts.toMillis() + random.nextInt(1_000);
                default -> millis;
            };
        }
        if (variant.keys().containsKey(Variant.MOST_NAMES)) {
            faults.addAll(usedUpNames(faults, begin, millis));
        }
        return faults;
    }

    /** At most brokers with RocksDB, and often around the begin of a fault. */
    private List<Fault> usedUpNames(List<Fault> others, Duration begin, long millis) {
        List<Fault> all = new ArrayList<>();
        for (int broker = 0; broker < variant.brokers().size(); broker++) {
            long at = others.isEmpty() || random.nextInt(4) == 0
                    ? random.nextLong(millis)
                    : others.get(random.nextInt(others.size()))
                                    .at()
                                    .minus(begin)
                                    .toMillis()
                            + random.nextInt(-1_500, 1_500);
            if (variant.brokers().get(broker).rocksDb() && random.nextInt(5) > 0) {
                all.add(new UseUpNames(
                        begin.plusMillis(Math.max(0, at)), broker, oneOf(16, 500_000), Duration.ofSeconds(3)));
            }
        }
        return all;
    }

    private List<Fault> of(Family family, Duration at, Duration lasts) {
        Target gateway = gateway(random.nextInt(Cluster.GATEWAYS));
        Target peer = gateway(gateway.index() + 1);
        Target otherPeer = gateway(gateway.index() + 2);
        Target master = Target.master(random.nextInt(variant.brokers().size()));
        Target follower = new Target(Target.Role.FOLLOWER, random.nextInt(Cluster.MEMBERS - 1));
        return switch (family) {
            case CRASH ->
                List.of(new ServerFault(at, gateway, oneOf(ServerFault.How.CRASH, ServerFault.How.POWER_OFF), lasts));
            case PAUSE ->
                List.of(new ServerFault(at, gateway, oneOf(ServerFault.How.PAUSE, ServerFault.How.STARVE), lasts));
            case PLANNED ->
                List.of(new ServerFault(at, gateway, oneOf(ServerFault.How.STOP, ServerFault.How.DRAIN), lasts));
            case FRONT ->
                random.nextInt(3) == 0
                        ? cut(at, gateway, List.of(Target.FRONT), lasts)
                        : List.of(new ServerFault(
                                at,
                                Target.FRONT,
                                oneOf(
                                        ServerFault.How.CRASH,
                                        ServerFault.How.POWER_OFF,
                                        ServerFault.How.PAUSE,
                                        ServerFault.How.STOP),
                                lasts));
            case MEMBER ->
                List.of(new MemberFault(
                        at,
                        oneOf(Target.LEADER, Target.LEADER, follower, Target.MEMBERS),
                        oneOf(MemberFault.How.values()),
                        lasts));
            case BROKER -> List.of(new StorageFault(at, master, oneOf(BrokerFault.values()), lasts));
            case SICK_HOST -> throw new IllegalArgumentException("a sick host is drawn by itself");
            case LAYOUT -> layoutChange(at, master, lasts);
            case FAILOVER -> failover(at, master, lasts);
            case INDEX ->
                List.of(new StorageFault(
                        at,
                        master,
                        oneOf(BrokerFault.INDEX_LAG, BrokerFault.INDEX_LAG, BrokerFault.MISSED_WAKE_UPS),
                        lasts));
            case NAME_SERVER ->
                random.nextInt(3) == 0
                        ? cut(at, gateway, List.of(Target.NAME_SERVER), lasts)
                        : List.of(new NameServerFault(at, random.nextBoolean(), lasts));
            case CLOCK ->
                List.of(new ClockFault(
                        at,
                        oneOf(gateway, gateway, Target.LEADER, follower, master, Target.FRONT),
                        Durations.random(random).multipliedBy(oneOf(-1, 1)),
                        oneOf(0, 0, -MOST_DRIFT_PER_MILLE, MOST_DRIFT_PER_MILLE),
                        lasts));
            case META_LINK -> cut(at, gateway, List.of(oneOf(Target.MEMBERS, Target.LEADER)), lasts);
            case PEER_LINK ->
                cut(at, gateway, oneOf(List.of(peer), List.of(otherPeer), List.of(peer, otherPeer)), lasts);
            case BROKER_LINK -> cut(at, gateway, List.of(master), lasts);
            case CLIENT_LINK -> cut(at, oneOf(gateway, gateway, Target.FRONT), List.of(Target.CLIENTS), lasts);
            case LEASE ->
                leaseLoss(
                        at, gateway, oneOf(List.of(Target.MEMBERS), List.of(Target.MEMBERS, peer, otherPeer)), master);
            case ISOLATION ->
                cut(
                        at,
                        gateway,
                        List.of(
                                        Target.MEMBERS,
                                        peer,
                                        otherPeer,
                                        oneOf(master, Target.FRONT),
                                        Target.NAME_SERVER,
                                        Target.CLIENTS)
                                .subList(0, oneOf(2, 3, 3, 4, 6)),
                        lasts);
        };
    }

    private Target gateway(int index) {
        return Target.gateway(index % variant.topology().size);
    }

    private List<Fault> cut(Duration at, Target from, List<Target> to, Duration lasts) {
        return List.of(new NetworkFault(
                at,
                from,
                to,
                random.nextInt(4) == 0 ? NetworkFault.How.PARTITION : oneOf(NetworkFault.How.values()),
                lasts));
    }

    /**
     * While the broker is away too, work that began under the old lease waits until the gateway has a new one. That
     * work may be what the gateway has just taken over from a crashed one.
     */
    private List<Fault> leaseLoss(Duration at, Target gateway, List<Target> others, Target master) {
        Duration lease = variant.lease();
        Duration lasts = lease.plusMillis(random.nextInt(oneOf(500, 3_000)));
        NetworkFault.How how = oneOf(NetworkFault.How.PARTITION, NetworkFault.How.MUTE);
        if (random.nextBoolean()) {
            return List.of(
                    random.nextInt(4) == 0
                            ? new ServerFault(at, gateway, ServerFault.How.PAUSE, lasts)
                            : new NetworkFault(at, gateway, others, how, lasts));
        }
        List<Fault> faults = new ArrayList<>();
        Duration begin = at;
        if (lease.compareTo(SHORT_LEASE) <= 0 || random.nextInt(8) == 0) {
            faults.add(new ServerFault(at, gateway(gateway.index() + 1), ServerFault.How.CRASH, lasts));
            begin = at.plus(lease).plusMillis(random.nextInt(300));
        }
        Duration lead = Duration.ofMillis(random.nextInt(500, FIRST_MILLIS));
        faults.add(new NetworkFault(
                begin.minus(lead),
                gateway,
                List.of(master),
                oneOf(how, NetworkFault.How.DEAF),
                lead.plus(lasts).plusMillis(random.nextInt(500, 3_000))));
        faults.add(new NetworkFault(begin, gateway, others, how, lasts));
        return Collections.unmodifiableList(faults);
    }

    /** Gateways notice a change of the brokers within three refreshes. */
    private List<Fault> layoutChange(Duration at, Target master, Duration lasts) {
        Duration noticed = lasts.plusSeconds(variant.keys().containsKey("refreshIntervalMs") ? 4 : 16);
        int kind = random.nextInt(4);
        if (variant.brokers().size() > 1 && kind < 2) {
            return List.of(new StorageFault(at, master, BrokerFault.READ_ONLY, noticed));
        }
        if (variant.brokers().size() == 1 || kind == 2) {
            return List.of(new LayoutChange(at, LayoutChange.How.ADD_BROKER, noticed));
        }
        return withRollingRestart(at, LayoutChange.How.SWITCH_BROKER_BY);
    }

    /** A change of the files, and a restart of one gateway after another. */
    public List<Fault> withRollingRestart(Duration at, LayoutChange.How change) {
        List<Fault> steps = new ArrayList<>();
        steps.add(new LayoutChange(at, change, Duration.ofSeconds(15)));
        for (int i = 0; i < variant.topology().size; i++) {
            steps.add(new ServerFault(
                    at.plusSeconds(1 + 4L * i), gateway(i), ServerFault.How.STOP, Duration.ofMillis(200)));
        }
        return Collections.unmodifiableList(steps);
    }

    /** A master that only the controller cannot reach is replaced while it still takes messages. */
    private List<Fault> failover(Duration at, Target master, Duration lasts) {
        Duration lag = Duration.ofMillis(random.nextInt(10, 6_000));
        return List.of(
                new StorageFault(at, master, BrokerFault.REPLICATION_LAG, lag.multipliedBy(2)),
                random.nextInt(4) == 0
                        ? new NetworkFault(at, master, List.of(Target.NAME_SERVER), NetworkFault.How.PARTITION, lasts)
                        : new StorageFault(at.plus(lag), master, BrokerFault.FAILOVER, lasts));
    }

    @SafeVarargs
    private <T> T oneOf(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
