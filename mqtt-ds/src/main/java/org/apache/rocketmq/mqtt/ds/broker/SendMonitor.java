// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import org.apache.rocketmq.mqtt.ds.broker.SendResult.IsStored;
import org.apache.rocketmq.mqtt.ds.broker.health.Failure;
import org.apache.rocketmq.mqtt.ds.broker.health.Symptoms;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem.Cause;
import org.jspecify.annotations.Nullable;

/** Decides from the responses to sends whether a broker is left out. Thread-safe. */
final class SendMonitor {

    private static final long LATE_NANOS = 1_000_000_000L;

    private final UnavailableBrokers unavailable;
    private final boolean needsSlave;

    /** @param needsSlave whether a broker whose slaves confirm no messages counts as one that cannot store */
    SendMonitor(UnavailableBrokers unavailable, boolean needsSlave) {
        this.needsSlave = needsSlave;
        this.unavailable = unavailable;
    }

    boolean needsSlave() {
        return needsSlave;
    }

    /** Why a response speaks against its broker; null if it does not. */
    @Nullable
    Failure failureOf(SendResult result, @Nullable String remark) {
        return needsSlave && lacksSlave(result) ? Failure.NO_SLAVE : failureIn(result, remark);
    }

    void answered(Broker broker, SendResult result, @Nullable String remark, long sentNanos, long nowNanos) {
        Symptoms symptoms = broker.symptoms;
        symptoms.timeouts().end();
        if (result == SendResult.NO_MORE_LIGHT_QUEUES) {
            broker.lightQueues.reachedQuota(nowNanos);
        }
        Failure failure = failureOf(result, remark);
        if (failure != null) {
            symptoms.refusals().add(nowNanos);
            boolean isCertain = result == SendResult.CLOSED || failure.equals(Failure.NO_SLAVE) || broker.isLeftOut();
            if (isCertain || symptoms.refusals().isLong(nowNanos)) {
                unavailable.leaveOut(broker, failure, remark == null ? result.name() : remark);
            }
        } else if (result.stored() == IsStored.YES) {
            symptoms.refusals().end();
            symptoms.unreplicated().addOrEnd(lacksSlave(result), nowNanos);
            symptoms.lateSends().addOrEnd(nowNanos - sentNanos > LATE_NANOS && !lacksSlave(result), nowNanos);
            unavailable.stored(broker);
        }
    }

    /** Null if the response says nothing against the broker: it has stored the message, or refuses only this one. */
    static @Nullable Failure failureIn(SendResult result, @Nullable String remark) {
        if (result != SendResult.CLOSED && result != SendResult.BUSY && result != SendResult.FAILED) {
            return null;
        }
        String text = remark == null ? "" : remark;
        if (result == SendResult.BUSY || text.startsWith(SendResult.PAGE_CACHE_BUSY)) {
            return new Failure(Cause.SLOW, true, "");
        }
        if (text.startsWith(SendResult.TOO_FEW_REPLICAS)) {
            return Failure.NO_SLAVE;
        }
        if (text.startsWith(SendResult.NOT_WRITABLE)) {
            return new Failure(Cause.READ_ONLY, true, "");
        }

        return Failure.refusal(text);
    }

    private static boolean lacksSlave(SendResult result) {
        return result == SendResult.STORED_WITHOUT_SLAVE || result == SendResult.STORED_SLAVE_LATE;
    }
}
