// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.client.lease.MetaNodes;
import org.apache.rocketmq.mqtt.meta.client.lease.Outcome;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.jspecify.annotations.Nullable;

/** Keeps a timetable in the metadata, with one command or query for each call. Safe for any thread. */
public record MetaTimetable(String name, MetaOperations meta, MetaNodes nodes, LongSupplier incarnation)
        implements Timetable {
    private CompletionStage<Result> send(Command command) {
        return meta.done(command).thenApply(Outcome::result);
    }

    private CompletionStage<Page> ask(Query query) {
        return meta.ask(query).thenApply(answer -> ((Answer.TimedPage) answer).page());
    }

    @Override
    public CompletionStage<Void> add(Timetable.Entry entry, Quota quota) {
        return send(new Command.AddTimed(name, entry, quota)).thenAccept(result -> {});
    }

    @Override
    public CompletionStage<Boolean> cancel(String id) {
        return send(new Command.CancelTimed(name, id)).thenApply(result -> ((Result.Compared) result).isAsExpected());
    }

    @Override
    public CompletionStage<Optional<Timetable.Entry>> find(String id) {
        return ask(new Query.FindTimed(name, id))
                .thenApply(page -> page.entries().stream().findFirst());
    }

    @Override
    public CompletionStage<Page> list(Selection selection, @Nullable String after, int most) {
        if (after != null && !after.matches("[0-9a-f]{32}")) {
            return Stages.failed(Category.REFUSED, "after: not a page (expected: next of the page before)");
        }
        return ask(new Query.ListTimed(name, selection, after, most));
    }

    @Override
    public CompletionStage<Set<String>> begin(List<String> ids) {
        return send(new Command.BeginTimed(nodes.self(), incarnation.getAsLong(), name, ids))
                .thenApply(result -> ((Result.NotTaken) result)
                        .packetIds().stream().map(ids::get).collect(Collectors.toSet()));
    }

    @Override
    public CompletionStage<Void> finish(String id) {
        return send(new Command.FinishTimed(name, id)).thenAccept(result -> {});
    }

    @Override
    public void listen(Runnable changed) {
        nodes.listenToRevisions(changed);
    }
}
