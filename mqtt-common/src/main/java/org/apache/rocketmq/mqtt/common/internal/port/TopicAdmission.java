// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.jspecify.annotations.Nullable;

/** Decides whether a message may create a RocketMQ topic. Safe for any thread; does not block. */
@FunctionalInterface
public interface TopicAdmission {
    TopicAdmission ALL = message -> null;

    /** @return null if the message need not wait; fails if its publisher has used up the quota of topics */
    @Nullable
    CompletionStage<Void> admit(Message message);
}
