// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;

/** What a named queue adds to the holder of a group. The defaults are those of a shared subscription. Event loop only. */
public interface GroupRules {
    GroupRules OF_SUBSCRIPTION = new GroupRules() {};

    /** Returns whether a new member may get messages. */
    default boolean admit(GroupMember member) {
        return true;
    }

    default void left(GroupMember member) {}

    /** See {@link GroupConnection#ask}. */
    default CompletionStage<QueueAnswer> ask(GroupMember member, long number, QueueRequest request) {
        return CompletableFuture.completedStage(QueueAnswer.NOT_FOUND);
    }

    default void eachSecond() {}

    /** Whether this gateway keeps the group without members. */
    default boolean isAlwaysHeld() {
        return false;
    }

    /** This gateway gives the group up. May be called again. */
    default void close() {}
}
