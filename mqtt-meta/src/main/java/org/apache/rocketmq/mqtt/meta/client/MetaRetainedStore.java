// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.jspecify.annotations.Nullable;

/** Stores retained messages in the metadata. Safe for any thread. */
record MetaRetainedStore(MetaOperations meta, Nodes nodes, NodeLease lease, RetainedLookups lookups)
        implements RetainedStore {

    @Override
    public CompletionStage<Long> put(Message message, Origin origin) {
        return send(message, origin).thenApply(MetaRetainedStore::revisionOf);
    }

    CompletionStage<Result> send(Message message, Origin origin) {
        // While features are held, members of an earlier release may apply the entry. They give such a message no
        // revision.
        Command retain =
                origin instanceof Origin.Backend backend && (backend.isStored() || !lease.offers(Feature.SENT_AHEAD))
                        ? new Command.Retain(nodes.self(), message, backend.storedAtMillis(), origin, false)
                        : new Command.Retain(nodes.self(), message, meta.host().millis(), origin, true);
        return meta.done(retain).thenApply(Outcome::result);
    }

    static long revisionOf(Result result) {
        if (result instanceof Result.Elsewhere) {
            throw new GatewayException(Category.RETRY, "the topic belongs to a further group of the metadata");
        }
        return result instanceof Result.Retained retained ? retained.revision() : 0;
    }

    @Override
    public CompletionStage<Page> find(TopicFilter filter, @Nullable TopicName after, int maxBytes) {
        if (after == null && !filter.hasWildcard() && nodes.allSupport(Feature.FLEETS)) {
            return lookups.find(filter);
        }
        return meta.ask(new Query.FindRetained(filter, after, maxBytes, true, true))
                .thenApply(answer -> ((Answer.RetainedPage) answer).page());
    }
}
