// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group.dispatch;

import java.util.List;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.jspecify.annotations.Nullable;

/** What a named queue adds to a {@link GroupDispatcher}. The defaults are those of a shared subscription. Event loop only. */
public interface DispatchRules {
    DispatchRules OF_SUBSCRIPTION = new DispatchRules() {};

    /** Messages with a higher priority, from 0 to 255, are dispatched first. */
    default int priorityOf(GroupMessage message) {
        return 0;
    }

    /** Those of the members that are not stopped, and may get messages now. */
    default List<MemberState> eligible(List<MemberState> open) {
        return open;
    }

    /** Whether a member that was waiting for it may get a message that has expired on its way. */
    default boolean isStillInTime(GroupMessage message) {
        return false;
    }

    /** A member has had the message, and has not finished it. Returns it for the next member; null if there is none. */
    default @Nullable GroupMessage returned(GroupMessage message) {
        return message.redelivered(0);
    }

    /**
     * The remaining messages wait for members. The rules may {@linkplain GroupDispatcher#giveUp give them up}.
     *
     * @return whether the session continues to read
     */
    default boolean review() {
        return false;
    }
}
