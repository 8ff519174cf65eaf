// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the other members for their reports, each with one request at a time, and keeps the latest ones. The requests
 * use connections that this member opens, so they also work if it accepts none. Safe for any thread.
 */
final class MemberReports {

    private static final Logger LOG = LoggerFactory.getLogger(MemberReports.class);

    private final Executor askers;
    private final Host host;
    private final Set<String> asking = ConcurrentHashMap.newKeySet();

    /** A report is dropped when a later request fails. */
    private final Map<String, Dated> latest = new ConcurrentHashMap<>();

    /** Sends a query to a member, and waits for the answer. */
    interface Network {
        Answer ask(String member, Query query) throws IOException;
    }

    private record Dated(MemberReport report, long askedAtNanos) {}

    /** @param askers has a thread for each member */
    MemberReports(Executor askers, Host host) {
        this.askers = askers;
        this.host = host;
    }

    void ask(String self, List<String> others, Network network) {
        latest.keySet().retainAll(others);
        for (String member : others) {
            if (asking.add(member)) {
                askers.execute(() -> ask(self, member, network));
            }
        }
    }

    private void ask(String self, String member, Network network) {
        long askedAt = host.nanos();
        try {
            Answer answer = network.ask(member, Probe.ofMember(self).query());
            latest.put(member, new Dated(MemberReport.of(answer), askedAt));
        } catch (IOException e) {
            latest.remove(member);
            LOG.debug("no report of member={}", member, e);
        } finally {
            asking.remove(member);
        }
    }

    /** By the address of the member. */
    Map<String, MemberReport> notOlderThan(Duration age) {
        long now = host.nanos();
        Map<String, MemberReport> reports = new HashMap<>();
        latest.forEach((member, dated) -> {
            if (now - dated.askedAtNanos() <= age.toNanos()) {
                reports.put(member, dated.report());
            }
        });
        return reports;
    }
}
