// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.util.regex.Pattern;

/** A fault that was injected. Times are those of {@link System#nanoTime()}. Safe for any thread. */
final class InjectedFault {
    final Fault fault;

    /** What it hit: the process that was the leader, or else the target of the schedule. */
    final String target;

    final long begun;

    /** 0 while the fault lasts. */
    volatile long healed;

    /** Clients of a front do not know their gateway, so each gateway may be theirs. */
    private final boolean behindFront;

    InjectedFault(Fault fault, String target, long begun) {
        this(fault, target, begun, false);
    }

    InjectedFault(Fault fault, String target, long begun, boolean behindFront) {
        this.behindFront = behindFront;
        this.fault = fault;
        this.target = target;
        this.begun = begun;
    }

    /** Whether it lasted at any time from one moment to the other. */
    boolean touches(long from, long to) {
        return begun - to <= 0 && (healed == 0 || healed - from >= 0);
    }

    boolean isPlanned() {
        return fault.isPlanned(behindFront);
    }

    /** Whether a gateway suffers, or a link to one. Links of gateways to members and brokers do not count. */
    boolean isOfGateways() {
        return fault.family().equals("gateway");
    }

    /** Whether it hit this gateway or one of its links. */
    boolean involves(int gateway) {
        return behindFront
                ? target.contains("gateway")
                : Pattern.compile("gateway-" + gateway + "\\b").matcher(target).find();
    }

    /** Whether this gateway crashed, or the others had to take it for dead. */
    boolean lost(int gateway) {
        return fault.kind().isLoss()
                && involves(gateway)
                && !target.startsWith(Layout.CLIENTS)
                && !fault.family().equals("names")
                && !fault.family().equals("broker");
    }

    /** Whether this gateway was stopped in good order. */
    boolean stopped(int gateway) {
        return isOfGateways() && !fault.kind().isLoss() && !fault.kind().hitsLinks() && involves(gateway);
    }

    /** Whether a slave that is behind may have replaced its master. */
    boolean mayCutLog() {
        return fault.failsBroker() && fault.target().startsWith(Layout.REPLICATED.toString());
    }

    /** Whether the metadata had no leader for some time. */
    boolean lostLeader() {
        return fault.kind().isLoss() && fault.target().startsWith("meta-leader");
    }

    /** Whether messages may have to wait for its end. The cluster must work without a member or a name server. */
    boolean mayHoldMessages() {
        return isOfGateways()
                || fault.family().equals("front")
                || fault.failsBroker()
                || (fault.family().equals("meta") && fault.target().startsWith("gateway"));
    }

    boolean killed(int gateway) {
        return fault.kind() == Fault.Kind.KILL && involves(gateway);
    }

    boolean hitClientsOf(int gateway) {
        return !behindFront && target.equals("clients>gateway-" + gateway);
    }
}
