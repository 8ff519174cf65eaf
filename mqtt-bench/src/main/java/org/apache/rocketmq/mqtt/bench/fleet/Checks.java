// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import io.netty.buffer.ByteBuf;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.jspecify.annotations.Nullable;

/**
 * All checkers of one run. Safe for any thread.
 *
 * @param receiveMaximum what devices of MQTT 5.0 ask for and check
 */
record Checks(
        int run,
        int receiveMaximum,
        History history,
        MessageChecker messages,
        ConnectionChecker connections,
        CommandTimes times) {
    static final String DAMAGED = "messages with a wrong payload";
    static final String REFUSED = "messages or subscriptions refused";
    static final String VIOLATED = "violations of the protocol";

    /** mosquitto 2.0.11 exceeds a small Receive Maximum after a reconnect, and drops the will at a takeover. */
    static Checks of(int run, History history, boolean gateway) {
        return new Checks(
                run,
                gateway ? 20 : 1_000,
                history,
                new MessageChecker(run, history),
                new ConnectionChecker(run, history, gateway),
                new CommandTimes());
    }

    /** @return null, after a finding, if the payload has no stamp of this run */
    @Nullable
    Stamp stampOf(String receiver, ByteBuf payload) {
        Stamp stamp = Stamp.ofRun(payload.duplicate(), run);
        if (stamp == null) {
            history.finding(receiver, DAMAGED, payload.readableBytes() + " bytes without a stamp");
        }
        return stamp;
    }

    void arrivedAtBackend(ByteBuf payload, int qos, boolean dup) {
        Stamp stamp = stampOf(MessageChecker.BACKEND, payload);
        if (stamp != null && ConnectionChecker.isWill(stamp)) {
            connections.willArrived(stamp);
        } else if (stamp != null) {
            messages.arrived(MessageChecker.BACKEND, stamp, qos, dup);
        }
    }

    /** @param drained whether all messages have had the time to arrive */
    void describe(Report report, boolean drained) {
        if (drained) {
            messages.describe(report);
        }
        connections.describe(report);
        times.describe(report);
        history.findings().forEach((kind, count) -> report.faultIf(count, kind));
    }
}
