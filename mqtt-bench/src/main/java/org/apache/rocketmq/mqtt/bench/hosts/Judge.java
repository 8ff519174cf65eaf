// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import java.util.Comparator;

/** Turns a history into a verdict, and looks at nothing else. */
final class Judge {
    private Judge() {}

    /** If either of two nodes may count as sick, the choice with the fewest findings is the verdict. */
    static Verdict of(History history) {
        return history.fault().maybeSick(history.roles()).stream()
                .map(sick -> of(history, sick))
                .min(Comparator.comparingInt(verdict -> verdict.findings().size()))
                .orElseThrow();
    }

    private static Verdict of(History history, int sick) {
        Verdict verdict = new Verdict();
        verdict.figure("fault", history.fault().label());
        verdict.figure("sick", sick == Roles.NO_NODE ? "-" : "h" + sick);
        NodeChecker nodes = new NodeChecker(history, sick, verdict);
        DeviceChecker devices = new DeviceChecker(history, sick, verdict);
        nodes.checkService();
        devices.checkHealthyNodes();
        devices.checkSickNode();
        devices.checkWills();
        nodes.checkDiagnosis();
        nodes.checkRecovery();
        MessageChecker.check(history, verdict);
        return verdict;
    }
}
