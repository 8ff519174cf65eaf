// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/**
 * Removes messages of QoS 2 from the stored session of their group before they are sent to a client without a stored
 * session. So no other member gets them after a crash of any gateway. Event loop only; ends with the subscription.
 */
final class GroupRemoval {

    private static final int MAX_PER_WRITE = 64;

    private final DeliveryContext context;
    private final Predicate<GroupMessage> isNeeded;
    private final Consumer<List<GroupMessage>> onRemoved;
    private final Consumer<List<GroupMessage>> onRefused;
    private final ArrayDeque<GroupMessage> waiting = new ArrayDeque<>();
    private boolean writing;

    /**
     * @param onRemoved gets all messages in their order, also those that need not be removed
     * @param onRefused gets messages that belong to another gateway now
     */
    GroupRemoval(
            DeliveryContext context,
            Predicate<GroupMessage> isNeeded,
            Consumer<List<GroupMessage>> onRemoved,
            Consumer<List<GroupMessage>> onRefused) {
        this.context = context;
        this.isNeeded = isNeeded;
        this.onRemoved = onRemoved;
        this.onRefused = onRefused;
    }

    void add(List<GroupMessage> messages) {
        waiting.addAll(messages);
        removeNext();
    }

    /** Whether the store may have removed messages without an answer. */
    boolean isWriting() {
        return writing;
    }

    /** Returns the messages that are not being removed, and forgets them. */
    List<GroupMessage> giveUp() {
        List<GroupMessage> all = List.copyOf(waiting);
        waiting.clear();
        return all;
    }

    private void removeNext() {
        while (!writing && !waiting.isEmpty()) {
            Claim group = waiting.element().group();
            List<GroupMessage> next = new ArrayList<>();
            List<SessionChange> changes = new ArrayList<>();
            while (next.size() < MAX_PER_WRITE
                    && !waiting.isEmpty()
                    && waiting.element().group().equals(group)) {
                GroupMessage message = waiting.remove();
                next.add(message);
                if (isNeeded.test(message)) {
                    changes.add(new SessionChange.Completed(message.packetId()));
                }
            }
            if (changes.isEmpty()) {
                onRemoved.accept(next);
            } else {
                writing = true;
                write(group, changes, next, context.loop.settings.retryMin());
            }
        }
    }

    private void write(Claim group, List<SessionChange> changes, List<GroupMessage> messages, Duration pause) {
        context.call(() -> context.loop.sessions.write(group, changes), done -> ended(messages, onRemoved), fault -> {
            if (GatewayException.of(fault).category() == Category.RETRY && !context.isClosed()) {
                Future<?> _ =
                        context.schedule(pause, () -> write(group, changes, messages, context.loop.nextRetry(pause)));
            } else {
                ended(messages, onRefused);
            }
        });
    }

    private void ended(List<GroupMessage> messages, Consumer<List<GroupMessage>> then) {
        writing = false;
        then.accept(messages);
        removeNext();
    }
}
