// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.lease;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Answer.RouteDelta;
import org.apache.rocketmq.mqtt.meta.command.Query;

/** A transport for tests that accepts entries but no queries. */
public abstract class WriteOnlyTransport implements Transport {

    @Override
    public CompletionStage<Answer> ask(Query query) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<RouteDelta> poll(Query.RouteChanges query, int waitMillis) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Boolean> barrier(long revision, int waitMillis) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
}
