// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.jspecify.annotations.Nullable;

/** Takes messages that are published later. Safe for any thread; does not block. */
@FunctionalInterface
public interface Delays {
    /**
     * Completes when the message is safe. Fails with REFUSED if too many wait.
     *
     * @param message has a {@code DelayedTopic}
     * @param key identifies it, so that a repetition has no effect
     * @param mayBePublished whether an earlier call may have had the same key
     * @param author must still have the right to publish it at its time; null if no rules apply
     */
    CompletionStage<Void> add(Message message, String key, boolean mayBePublished, @Nullable Person author);
}
