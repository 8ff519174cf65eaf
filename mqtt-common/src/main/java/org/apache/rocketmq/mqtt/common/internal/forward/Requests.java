// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.forward;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Brings messages to a receiver until each is accepted or given up. One thread owns it. */
public interface Requests<T> {
    /** Messages with the same key keep their order. They may wait until {@link #flush}. */
    void add(Object key, T message);

    void flush();

    /** Whether further messages could be sent soon, or could show that a failing receiver works. */
    boolean wantsMessages();

    boolean hasFailingMessages();

    /** Why messages wait or are given up; null if the receiver accepts them. */
    @Nullable
    String problem();

    /** Starts no further request. */
    CompletionStage<Void> stop();

    /** Ignores the answers to the present requests. */
    void close();
}
