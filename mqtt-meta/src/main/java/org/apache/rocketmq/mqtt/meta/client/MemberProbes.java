// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.meta.member.MemberRequest;
import org.apache.rocketmq.mqtt.meta.member.Probe;

/**
 * Tests the connections of a gateway to all members, so that a broken one is replaced before its member becomes the
 * leader. Each {@link Probe} names the members that do not answer; the leader learns that from its followers. The
 * thread that calls {@link #check} owns the state.
 */
final class MemberProbes {

    static final long CHECK_MILLIS = 1_000;

    /** Counts checks, so that a pause of this process does not look like silence of a member. */
    static final int SILENT_CHECKS = 2;

    /**
     * While all members answer, only one of so many checks sends probes. Each costs a cold JVM about 2 ms, and a round in
     * each second would take as much as the log entries of a returning fleet. The leader needs none to be found silent,
     * because the gateway asks it something in each second.
     */
    static final int CHECKS_PER_QUIET_ROUND = 5;

    private final String node;
    private final Map<String, ? extends Target> members;
    private final Map<String, Probed> probed = new HashMap<>();
    private int checksUntilRound;

    /** The connections to one member. */
    interface Target {

        /** Sends an encoded probe on each connection that has none under way. */
        void probe(byte[] request);

        /** Counts all requests, also those that are no probes. */
        long requests();

        /** Counts the answers to all requests, because a probe can wait behind others. */
        long answers();

        /** Open requests fail, and the next one connects again. */
        void disconnect();
    }

    private static final class Probed {
        final Target member;
        long requests;
        long answers;
        int silentChecks;

        Probed(Target member) {
            this.member = member;
        }

        boolean isUnreached() {
            return silentChecks == SILENT_CHECKS;
        }

        /** @return whether the member answers again after it was not reached */
        boolean countAnswers() {
            boolean wasUnreached = isUnreached();
            long asked = member.requests();
            long answered = member.answers();
            boolean isSilent = answered == answers && (asked != requests || silentChecks > 0);
            silentChecks = isSilent ? Math.min(silentChecks + 1, SILENT_CHECKS) : 0;
            requests = asked;
            answers = answered;
            return wasUnreached && !isUnreached();
        }

        void startAgain() {
            silentChecks = 0;
            member.disconnect();
        }
    }

    /** @param members by address; only grows */
    MemberProbes(String node, Map<String, ? extends Target> members) {
        this.node = node;
        this.members = members;
    }

    void check() {
        members.forEach((address, member) -> probed.computeIfAbsent(address, any -> new Probed(member)));
        boolean hasAnyReturned = false;
        for (Probed each : probed.values()) {
            hasAnyReturned |= each.countAnswers();
        }
        if (hasAnyReturned) {
            // After a cut, TCP revives the connections seconds apart. The leader must not give way for being the last.
            probed.values().stream().filter(Probed::isUnreached).forEach(Probed::startAgain);
        }
        boolean isAnySilent = probed.values().stream().anyMatch(each -> each.silentChecks > 0);
        if (--checksUntilRound <= 0 || isAnySilent || hasAnyReturned) {
            // After a fault, one more round opens the second connection to a member.
            checksUntilRound = isAnySilent || hasAnyReturned ? 1 : CHECKS_PER_QUIET_ROUND;
            probeAll();
        }
    }

    private void probeAll() {
        Set<String> unreached = probed.entrySet().stream()
                .filter(each -> each.getValue().isUnreached())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        byte[] request = MemberRequest.CODEC.encode(
                new MemberRequest.RunQuery(Probe.ofGateway(node, unreached).query()));
        probed.values().forEach(each -> each.member.probe(request));
    }
}
