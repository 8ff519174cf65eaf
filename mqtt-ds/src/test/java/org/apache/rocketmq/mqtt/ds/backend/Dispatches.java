// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;

/** Messages on their way to light queues, for tests that need no reader. */
final class Dispatches {
    private Dispatches() {}

    static Dispatch of(MessageExt stored, long position) {
        return new Dispatch(
                stored,
                position,
                Map.of(),
                "key at " + position,
                Dispatch.Finder.ROUTED,
                Objects.requireNonNull(MessageCodec.decode(stored)),
                false,
                Set.of(),
                false,
                false,
                new CompletableFuture<>());
    }
}
