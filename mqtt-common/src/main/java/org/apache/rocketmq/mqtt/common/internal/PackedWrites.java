// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;

/** A {@link SessionStore} that writes the progress of many sessions as one record. */
public interface PackedWrites {

    Pack newPack();

    /** Collects writes. For one thread. */
    interface Pack {

        /** Like {@link SessionStore#writeTaken}, but it may wait for {@link #send}. */
        CompletionStage<Set<Integer>> write(Claim claim, List<SessionChange> changes);

        default void send() {}
    }
}
