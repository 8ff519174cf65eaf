// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import java.util.BitSet;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.amqp.mapping.AmqpMessage;
import org.apache.rocketmq.mqtt.amqp.topology.Routed;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.jspecify.annotations.Nullable;

/**
 * One routed message, with a copy for each routing key. It alone calls {@link Routed#onFinished}: once, when the channel has handled
 * the message and the store has finished each copy that it got. Event loop only.
 */
final class Publication {
    final AmqpMessage sent;
    final Routed routed;

    /** The copies that the store has not finished. */
    private final BitSet open = new BitSet();

    private boolean isHandled;
    private Consumer<@Nullable Throwable> onEnd = failure -> {};
    private @Nullable Throwable failure;

    interface Store {
        void publish(Message copy, Runnable onStored, Consumer<Throwable> onFailure);
    }

    Publication(AmqpMessage sent, Routed routed) {
        this.sent = sent;
        this.routed = routed;
    }

    /** @param then gets a failure of any copy, or null, after {@link #handled} */
    void store(Store store, Consumer<@Nullable Throwable> then) {
        onEnd = then;
        for (int i = 0; i < routed.messages().size(); i++) {
            int copy = i;
            open.set(copy);
            try {
                store.publish(routed.messages().get(copy), () -> ended(copy, null), fault -> ended(copy, fault));
            } catch (RuntimeException fault) {
                ended(copy, fault);
                throw fault;
            }
        }
    }

    private void ended(int copy, @Nullable Throwable fault) {
        if (open.get(copy)) {
            open.clear(copy);
            failure = fault == null ? failure : fault;
            endIfDone();
        }
    }

    /** To be called once, also after an exception. */
    void handled() {
        isHandled = true;
        endIfDone();
    }

    private void endIfDone() {
        if (isHandled && open.isEmpty()) {
            routed.onFinished().run();
            onEnd.accept(failure);
        }
    }
}
