// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;

/**
 * The faults of one host that half works for a minute or longer.
 *
 * @param gateway whose clients and work the load should meet, also if a member is sick
 */
public record SickHost(int gateway, Duration from, Duration to, List<Fault> faults) {
    private static final int SHORTEST_MILLIS = 60_000;
    private static final int LONGEST_MILLIS = 66_000;

    public static SickHost random(RandomGenerator random, Variant variant, Duration from) {
        int gateway = random.nextInt(variant.topology().size);
        Duration to = from.plusMillis(random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS));
        if (random.nextInt(6) == 0) {
            Target member = random.nextInt(4) == 0 ? new Target(Target.Role.FOLLOWER, 0) : Target.LEADER;
            SickMember.How how = random.nextBoolean() ? SickMember.How.HUNG_DISK : SickMember.How.CLOSED_PORT;
            return new SickHost(gateway, from, to, List.of(new SickMember(from, member, how, to.minus(from))));
        }
        List<Target> unreached = unreached(random, variant, gateway);
        NetworkFault.How how = switch (random.nextInt(4)) {
            case 0 -> NetworkFault.How.MUTE;
            case 1 -> NetworkFault.How.DEAF;
            default -> NetworkFault.How.PARTITION;
        };
        boolean comesAndGoes = random.nextInt(5) == 0;
        List<Fault> faults = new ArrayList<>();
        Duration at = from;
        while (at.compareTo(to) < 0) {
            Duration lasts = comesAndGoes ? Duration.ofMillis(random.nextInt(2_000, 14_000)) : to.minus(from);
            faults.add(new NetworkFault(at, Target.gateway(gateway), unreached, how, lasts));
            at = at.plus(lasts).plusMillis(random.nextInt(2_000, 12_000));
        }
        return new SickHost(gateway, from, to, faults);
    }

    private static List<Target> unreached(RandomGenerator random, Variant variant, int gateway) {
        int size = variant.topology().size;
        Target peer = Target.gateway((gateway + 1) % size);
        Target otherPeer = Target.gateway((gateway + 2) % size);
        return switch (random.nextInt(10)) {
            case 0, 1 -> List.of(Target.master(random.nextInt(variant.brokers().size())));
            case 2 -> List.of(Target.BROKERS);
            case 3 -> List.of(Target.BROKERS, Target.NAME_SERVER);
            case 4, 5 -> List.of(Target.MEMBERS, peer, otherPeer);
            case 6, 7 -> List.of(Target.MEMBERS, peer, otherPeer, Target.BROKERS, Target.NAME_SERVER);
            case 8 -> List.of(Target.MEMBERS);
            default -> List.of(peer);
        };
    }
}
