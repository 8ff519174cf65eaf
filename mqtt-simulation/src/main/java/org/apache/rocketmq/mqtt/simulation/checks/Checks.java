// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.List;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.simulation.history.History;

/** Runs all checks on the history as it is now. */
public final class Checks {
    /** The time in which a healthy cluster answers and delivers. */
    static final long PROMPT = 3 * SECOND;

    private final History history;
    private final Limits limits;
    private final Supplier<List<Disturbance>> disturbances;

    public Checks(History history, Limits limits, Supplier<List<Disturbance>> disturbances) {
        this.history = history;
        this.limits = limits;
        this.disturbances = disturbances;
    }
    /** Whether all clients are connected and have all answers and messages. */
    public boolean isSettled() {
        return history.now() > history.calm + PROMPT && !judge().isWaiting();
    }
    /** Only when the run is settled or has had its time. What is still outstanding is a finding. */
    public Verdict judge() {
        Excuses excuses = Excuses.of(history, limits, new Disturbances(disturbances.get()));
        Verdict verdict = new Verdict();
        new ConnectionCheck(history, excuses, verdict).run();
        new StoreCheck(history, excuses, verdict).run();
        new LossCheck(history, excuses, verdict).run();
        new RepeatCheck(history, excuses, verdict).run();
        new OrderCheck(history, excuses, verdict).run();
        new CauseCheck(history, excuses, verdict).run();
        new PacketOrderCheck(history, excuses, verdict).run();
        new FirmwareCheck(history, excuses, verdict).run();
        new DeadLetterCheck(history, excuses, verdict).run();
        new JobCheck(history, excuses, verdict).run();
        new ParcelCheck(history, excuses, verdict).run();
        new SubscriptionCheck(history, excuses, verdict).run();
        new RetainedCheck(history, excuses, verdict).run();
        new GroupCheck(history, excuses, verdict).run();
        new ProgressCheck(history, excuses, verdict).run();
        new WillCheck(history, excuses, verdict).run();
        new ReceiptCheck(history, excuses, verdict).run();
        return verdict;
    }
}
