// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import static org.apache.rocketmq.mqtt.bench.hosts.History.NEVER;

import java.util.List;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.bench.hosts.History.Check;
import org.apache.rocketmq.mqtt.bench.hosts.History.Probe;
import org.apache.rocketmq.mqtt.bench.hosts.HostFault.Sign;
import org.apache.rocketmq.mqtt.bench.hosts.Verdict.Promise;

/** Judges the nodes by the probes, and by their answers to {@code /readyz}. */
record NodeChecker(History history, int sick, Verdict verdict) {

    /** There is one probe a second. */
    private static final int USELESS_PROBES = 20;

    /** A member is named after 30 s of silence, because a restart is shorter. A new leader must be elected first. */
    private static final int SILENCE_NAMED_SECONDS = 45;

    private List<Integer> healthy() {
        return Roles.NODES.stream().filter(node -> node != sick).toList();
    }

    void checkService() {
        int limit = history.fault().limitSeconds();
        double latest = 0;
        for (int node : healthy()) {
            double again = servesSince(node, 0);
            if (again > limit) {
                String when = again == NEVER ? "not at the end" : "without a break only from " + seconds(again);
                verdict.find(Promise.SERVICE, name(node) + " serves " + when + " (expected: " + limit + " s)");
            }
            latest = Math.max(latest, again);
        }
        verdict.seconds("serves_s", latest);
        // A probe has a new session, but the stored session of a device may hang on the sick node.
        verdict.findAll(
                Promise.SERVICE,
                history.visits().stream()
                        .filter(visit -> visit.node() != sick && visit.begun() > limit)
                        .filter(visit -> !visit.wasAccepted() && visit.ended() != NEVER)
                        .toList(),
                "attempts of devices to connect to a healthy node failed after " + limit + " s");
    }

    /** The end of the first good probe that began after this time, and after all probes that failed. */
    private double servesSince(int node, double time) {
        double since = NEVER;
        for (Probe probe : history.probesOf(node)) {
            if (probe.begun() >= time) {
                since = probe.isGood() ? Math.min(since, probe.ended()) : NEVER;
            }
        }
        return since;
    }

    void checkRecovery() {
        int limit = history.fault().recoverySeconds();
        double latest = 0;
        for (int node : Roles.NODES) {
            long useless = history.probesOf(node).stream()
                    .filter(probe -> probe.begun() >= 0 && !probe.isGood() && wasReady(node, probe.begun()))
                    .count();
            if (useless >= USELESS_PROBES) {
                verdict.find(Promise.RECOVERY, name(node) + " was ready but useless for " + useless + " s");
            }
            double well = Math.max(
                    servesSince(node, history.healed()),
                    holdsSince(node, history.healed(), history.ended(), Check::isReady));
            well -= history.healed();
            if (well > limit) {
                String when = well == NEVER ? "not well at the end" : "well only " + seconds(well) + " after the fault";
                verdict.find(Promise.RECOVERY, name(node) + " is " + when + " (expected: " + limit + " s)");
            } else if (holdsSince(node, history.healed(), history.ended(), Check::namesNoProblem) == NEVER) {
                verdict.find(Promise.RECOVERY, name(node) + " says at the end: " + lastText(node, history.ended()));
            }
            latest = Math.max(latest, well);
        }
        verdict.seconds("well_s", latest);
    }

    private boolean wasReady(int node, double time) {
        // The check that belongs to a probe is sent just before it.
        return history.checksOf(node).stream()
                .filter(check -> check.at() <= time)
                .reduce((earlier, later) -> later)
                .filter(Check::isReady)
                .isPresent();
    }

    void checkDiagnosis() {
        Sign sign = history.fault().sign;
        if (sign == Sign.NONE) {
            verdict.seconds("named_s", NEVER);
            return;
        }
        boolean isDue = sign != Sign.SILENCE || history.healed() >= SILENCE_NAMED_SECONDS;
        String words = sign == Sign.STEPPED_BACK ? sign.words : member(sick) + sign.words;
        Predicate<Check> namesOnlyIt = check -> check.text().contains(words)
                && healthy().stream().noneMatch(node -> check.text().contains(member(node)));
        // The answer to a later request may be from after the fault.
        double end = history.healed() - 1;
        double latest = 0;
        for (int node : sign == Sign.STEPPED_BACK ? List.of(sick) : healthy()) {
            double named = holdsSince(node, 0, end, namesOnlyIt);
            if (named == NEVER && isDue) {
                verdict.find(
                        Promise.DIAGNOSIS,
                        name(node) + " says at the end of the fault: " + lastText(node, end) + " (expected: \""
                                + words.strip() + "\", and no other member)");
            }
            latest = Math.max(latest, named);
        }
        verdict.seconds("named_s", latest);
    }

    private static String member(int node) {
        return "metadata member " + Sandbox.name(node) + ":8081";
    }

    /** The time of the first answer from which on all answers between two times are good. */
    private double holdsSince(int node, double from, double to, Predicate<Check> isGood) {
        double since = NEVER;
        for (Check check : answers(node, from, to)) {
            since = isGood.test(check) ? Math.min(since, check.at()) : NEVER;
        }
        return since;
    }

    private List<Check> answers(int node, double from, double to) {
        return history.checksOf(node).stream()
                .filter(check -> check.status() != 0 && check.at() >= from && check.at() < to)
                .toList();
    }

    private String lastText(int node, double before) {
        List<Check> answers = answers(node, 0, before);
        return answers.isEmpty() ? "nothing" : answers.get(answers.size() - 1).text();
    }

    private String name(int node) {
        return history.roles().name(node);
    }

    private static String seconds(double time) {
        return Timeline.rounded(time) + " s";
    }
}
