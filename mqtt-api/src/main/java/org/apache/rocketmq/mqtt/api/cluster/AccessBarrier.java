// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.cluster;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls.NoDetails;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;

/**
 * Delays the answer to a change of users, rules or tokens until the gateways obey it. They read it from the metadata, also
 * without this request. Any thread.
 */
public final class AccessBarrier {
    private final Operation<NoDetails, NoDetails> catchUp;

    public AccessBarrier(AccessFeed feed, GatewayCalls calls) {
        catchUp = calls.define(
                "access.catchUp",
                NoDetails.class,
                NoDetails.class,
                request -> feed.catchUp().thenApply(done -> request));
    }

    /** Returns the live gateways that have not confirmed the change. Fails only if the write does. */
    public CompletionStage<List<Unreached>> after(CompletionStage<?> write) {
        return write.thenCompose(done -> catchUp.askLiving(new NoDetails())).thenApply(Operation.Answers::unreached);
    }
}
