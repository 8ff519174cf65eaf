// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.meta.client.lease.MetaNodes;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;

/** Keeps users, rules and tokens in the metadata, with one command or query for each call. Safe for any thread. */
public record MetaAccessStore(MetaOperations meta, MetaNodes nodes) implements AccessStore {
    @Override
    public CompletionStage<Boolean> write(String kind, List<Edit> edits) {
        return meta.done(new Command.WriteAccess(kind, List.copyOf(edits)))
                .thenApply(outcome -> ((Result.Compared) outcome.result()).isAsExpected());
    }

    @Override
    public CompletionStage<List<Row>> find(String kind, List<String> names) {
        return rows(new Query.FindAccess(kind, names));
    }

    @Override
    public CompletionStage<List<Row>> list(String kind, String prefix, String after, int most) {
        return rows(new Query.ListAccess(kind, prefix, after, most));
    }

    private CompletionStage<List<Row>> rows(Query query) {
        return meta.ask(query).thenApply(answer -> ((Answer.AccessPage) answer).rows());
    }

    @Override
    public CompletionStage<Log> logAfter(long revision) {
        return meta.ask(new Query.ReadAccessLog(revision)).thenApply(answer -> ((Answer.AccessLog) answer).log());
    }

    @Override
    public void listen(Runnable changed) {
        nodes.listenToRevisions(changed);
    }
}
