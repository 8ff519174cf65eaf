// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import java.util.List;
import java.util.Locale;

/** What can be wrong with a host, and what the cluster must then achieve. {@link Injector} causes the faults. */
enum HostFault {
    // The first ones disturb no node, so that idle connections grow old for the firewall meanwhile.
    NONE(Sick.NO_NODE, Sign.NONE),
    LOSS(Sick.NO_NODE, Sign.NONE),
    FORGET(Sick.NO_NODE, Sign.NONE),
    FORGET_LEADER_FROM_ALL(Sick.CUT_OFF_LEADER, Sign.SILENCE),
    LEADER_DEAD_DISK(Sick.LEADER, Sign.HANGING_DISK),
    LEADER_SLOW_DISK(Sick.LEADER, Sign.SLOW_DISK),
    FOLLOWER_DEAD_DISK(Sick.FOLLOWER, Sign.HANGING_DISK),
    LEADER_INBOUND(Sick.LEADER, Sign.NO_CONNECTIONS),
    FOLLOWER_INBOUND(Sick.FOLLOWER, Sign.NO_CONNECTIONS),
    LEADER_BROKER(Sick.LEADER, Sign.STEPPED_BACK),
    FOLLOWER_BROKER(Sick.FOLLOWER, Sign.STEPPED_BACK),
    LEADER_FROM_NODES(Sick.CUT_OFF_LEADER, Sign.SILENCE),
    FOLLOWER_FROM_NODES(Sick.FOLLOWER, Sign.SILENCE),
    LEADER_FROM_ALL(Sick.CUT_OFF_LEADER, Sign.SILENCE),
    FOLLOWER_FROM_ALL(Sick.FOLLOWER, Sign.SILENCE),
    LEADER_HEARS_NO_NODE(Sick.CUT_OFF_LEADER, Sign.SILENCE),
    NO_NODE_HEARS_LEADER(Sick.CUT_OFF_LEADER, Sign.SILENCE),
    LEADER_FOLLOWER(Sick.LEADER_OR_FOLLOWER, Sign.NONE),
    FOLLOWER_FOLLOWER(Sick.EITHER_FOLLOWER, Sign.NONE),
    LEADER_KILLED(Sick.LEADER, Sign.SILENCE),
    FOLLOWER_KILLED(Sick.FOLLOWER, Sign.SILENCE);

    private enum Sick {
        NO_NODE,
        LEADER,
        CUT_OFF_LEADER,
        FOLLOWER,
        LEADER_OR_FOLLOWER,
        EITHER_FOLLOWER
    }

    /** How {@code /readyz} tells operators of the fault. */
    enum Sign {
        /** No host is sick, or no node can know which end of a broken link is. */
        NONE(""),
        HANGING_DISK(" has a disk that hangs"),
        SLOW_DISK(" has a slow disk"),
        NO_CONNECTIONS(" runs, but accepts no connections"),
        /** The others cannot know why a member is silent, so each reason counts. */
        SILENCE(" "),
        /** On the sick node itself. */
        STEPPED_BACK("stepped back");

        final String words;

        Sign(String words) {
            this.words = words;
        }
    }

    private final Sick sick;
    final Sign sign;

    HostFault(Sick sick, Sign sign) {
        this.sick = sick;
        this.sign = sign;
    }

    /** On the command line. */
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The nodes of which one may count as sick. Of a cut between two nodes, that is either of them, or none. */
    List<Integer> maybeSick(Roles roles) {
        return switch (sick) {
            case NO_NODE -> List.of(Roles.NO_NODE);
            case LEADER, CUT_OFF_LEADER -> List.of(roles.leader());
            case FOLLOWER -> List.of(roles.follower());
            case LEADER_OR_FOLLOWER -> List.of(Roles.NO_NODE, roles.follower(), roles.leader());
            case EITHER_FOLLOWER -> List.of(Roles.NO_NODE, roles.follower(), roles.other());
        };
    }

    /** Within so many seconds the healthy nodes serve again, and no message between them may wait longer. */
    int limitSeconds() {
        return sick == Sick.CUT_OFF_LEADER ? 20 : 15;
    }

    /** So soon after the fault, all nodes serve. A killed node first has to start, which takes a minute on busy cores. */
    int recoverySeconds() {
        return killsANode() ? 90 : 30;
    }

    boolean killsANode() {
        return this == LEADER_KILLED || this == FOLLOWER_KILLED;
    }

    boolean disturbsANode() {
        return sick != Sick.NO_NODE;
    }

    boolean forgetsIdleConnections() {
        return this == FORGET || this == FORGET_LEADER_FROM_ALL;
    }
}
