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
        Crashes crashes,
        CommandTimes times) {
    static final String DAMAGED = "messages with a wrong payload";
    static final String REFUSED = "messages or subscriptions refused";
    static final String VIOLATED = "violations of the protocol";

    /** mosquitto 2.0.11 exceeds a small Receive Maximum after a reconnect, and drops the will at a takeover. */
    static Checks of(int run, History history, boolean gateway) {
        MessageChecker messages = new MessageChecker(run, history);
        return new Checks(
                run,
                gateway ? 20 : 1_000,
                history,
                messages,
                new ConnectionChecker(run, history, gateway),
                new Crashes(messages),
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
        if (stamp != null) {
            arrivedAtBackend(stamp, qos, dup);
        }
    }

    void arrivedAtBackend(Stamp stamp, int qos, boolean dup) {
        if (!ConnectionChecker.isWill(stamp)) {
            messages.arrived(MessageChecker.BACKEND, stamp, qos, dup);
        } else if (!connections.hasArrived(stamp) || !messages.takeRepeat(MessageChecker.BACKEND, stamp)) {
            connections.willArrived(stamp);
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
