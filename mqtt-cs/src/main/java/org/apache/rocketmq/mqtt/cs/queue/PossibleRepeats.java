// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages that the last holder of a named queue may have delivered without recording them. It has given the queue up
 * or lost its lease, so they are before any end of a log that a broker reports from now on. Event loop only.
 */
final class PossibleRepeats {
    private static final Logger LOG = LoggerFactory.getLogger(PossibleRepeats.class);

    private final SessionOwner owner;
    private final Supplier<CompletionStage<StartPoint>> logEnds;
    private StartPoint ends;
    private boolean isAsking;

    /** @param logEnds asks again, for the brokers that have not answered */
    PossibleRepeats(StartPoint ends, SessionOwner owner, Supplier<CompletionStage<StartPoint>> logEnds) {
        this.ends = ends;
        this.owner = owner;
        this.logEnds = logEnds;
    }

    /**
     * Whether all of them have been read. A queue shows no messages of a broker that has not answered.
     *
     * @param hasPassed whether the queue shows no unread message before a point
     */
    boolean areOver(Predicate<StartPoint> hasPassed) {
        return !ends.marks().containsValue(StartPoint.UNKNOWN) && hasPassed.test(ends);
    }

    boolean includes(Delivery.Queued source) {
        long end = ends.marks().getOrDefault(source.broker(), StartPoint.UNKNOWN);
        if (end == StartPoint.UNKNOWN && !isAsking) {
            isAsking = true;
            PortCall.call(owner, logEnds, this::answered, this::failed);
        }
        return source.place() < end;
    }

    private void answered(StartPoint now) {
        isAsking = false;
        Map<String, Long> earliest = new HashMap<>(ends.marks());
        now.marks().forEach((broker, end) -> earliest.merge(broker, end, Math::min));
        ends = new StartPoint(earliest);
    }

    private void failed(Throwable fault) {
        isAsking = false;
        LOG.debug("the ends of the logs are not known yet", fault);
    }
}
