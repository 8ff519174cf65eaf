// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.WillStore;

/** A {@link WillStore} that knows which wills no node has tried to store. They need no search. Safe for any thread. */
public interface UntriedWills {
    /** Whether the caller makes the first attempt to store a will that was reported to it. True at most once. */
    boolean takeFirstAttempt(DueWill will);
}
