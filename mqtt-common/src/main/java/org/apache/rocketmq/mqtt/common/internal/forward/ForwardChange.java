// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.forward;

import java.util.Optional;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRule;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRule.Verdict;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRun;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Tells a count which waiting messages a change of a forward drops. Immutable.
 *
 * @param isUpgrading whether a gateway of release 2.2.0 may run the forward, which reads no former filter
 */
public record ForwardChange(Forward before, Forward after, boolean isUpgrading) {

    /** False if the change can drop no message, so that no count is needed. */
    public boolean mayDrop() {
        return before.filters().stream().anyMatch(filter -> droppedIn(filter).isPresent());
    }

    /**
     * Empty if the change keeps all messages of the queue.
     *
     * @param source as for {@link ForwardContent#choiceIn}
     */
    public Optional<MessageRule> droppedIn(@Nullable TopicFilter source) {
        ForwardContent next = new ForwardContent(after);
        MessageRule waits = new ForwardContent(before).ruleIn(source);
        if (source != null && !next.reads(source)) {
            return Optional.of(waits);
        }
        if (source != null && isUpgrading && !after.filters().contains(source)) {
            return Optional.of(waits.and(MessageRule.SOME));
        }
        if (source != null && next.covers(source) && !stopsRelaying() && !stopsQueuingQos0()) {
            return Optional.empty();
        }
        MessageRule stays = next.ruleIn(source);
        return Optional.of(waits.and((broker, run) -> switch (stays.test(broker, run)) {
            case OMITTED -> Verdict.TAKEN;
            case OPEN, DOUBTFUL -> Verdict.OPEN;
            case TAKEN -> stopsQueuingQos0() ? droppedInAnOutage(run) : Verdict.OMITTED;
        }));
    }

    /** The bridge drops messages of QoS 0 if it cannot connect at once. */
    private static Verdict droppedInAnOutage(MessageRun run) {
        return Verdict.of(run.atMostOnce() == run.messages(), run.atMostOnce() == 0)
                .and(Verdict.DOUBTFUL);
    }

    private boolean stopsRelaying() {
        return relays(before.bridge()) && !relays(after.bridge());
    }

    private static boolean relays(@Nullable Bridge bridge) {
        return bridge == null || bridge.relays();
    }

    private boolean stopsQueuingQos0() {
        return queuesQos0(before.bridge()) && !queuesQos0(after.bridge());
    }

    private static boolean queuesQos0(@Nullable Bridge bridge) {
        return bridge == null || bridge.queuesQos0();
    }
}
