// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.client.lease.Outcome;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.jspecify.annotations.Nullable;

/** Stores retained messages in the metadata. Safe for any thread. */
public record MetaRetainedStore(MetaOperations meta, String node, RetainedLookups lookups) implements RetainedStore {

    @Override
    public CompletionStage<Put> put(Message message, Origin origin, @Nullable Precedence precedence) {
        return send(message, origin, precedence).thenApply(MetaRetainedStore::putOf);
    }

    @Override
    public int sequenceOf(TopicName topic) {
        return 0;
    }

    public CompletionStage<Result> send(Message message, Origin origin, @Nullable Precedence precedence) {
        Command retain = origin instanceof Origin.Backend backend && backend.isStored()
                ? new Command.Retain(node, message, backend.storedAtMillis(), origin, false, precedence)
                : new Command.Retain(node, message, meta.host().millis(), origin, true, precedence);
        CompletionStage<Result> result = meta.done(retain).thenApply(Outcome::result);
        return origin instanceof Origin.Backend ? result.exceptionally(MetaRetainedStore::retryIfDiskIsFull) : result;
    }

    /** Beyond a quota, a message of the API or a delayed one is delivered without RETAIN. A full disk must not lose its value. */
    private static Result retryIfDiskIsFull(Throwable fault) {
        GatewayException cause = GatewayException.of(fault);
        throw QuotaKind.FULL_DISK.equals(cause.quota())
                ? new GatewayException(Category.RETRY, Result.DISK_FULL.why())
                : cause;
    }

    public static Put putOf(Result result) {
        if (result instanceof Result.Elsewhere) {
            throw new GatewayException(Category.RETRY, "the topic belongs to a further group of the metadata");
        }
        if (result instanceof Result.Yielded yielded) {
            return new Put(0, false, yielded.rival());
        }
        return result instanceof Result.Retained retained
                ? new Put(retained.revision(), retained.followsOther())
                : new Put(0, false);
    }

    @Override
    public CompletionStage<Page> find(TopicFilter filter, @Nullable TopicName after, int maxBytes, long asOf) {
        if (after == null && !filter.hasWildcard()) {
            return lookups.find(filter);
        }
        return meta.ask(new Query.FindRetained(filter, after, maxBytes, true, true, asOf))
                .thenApply(answer -> ((Answer.RetainedPage) answer).page());
    }
}
