// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.resource.clients.Groups.GroupView;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.queue.QueuePolicy;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueSettings;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.Found;
import org.jspecify.annotations.Nullable;

/**
 * Finds the state of AMQP queues, from the gateway that reads a queue or else from its stored session. A question to the
 * queue itself would read its messages, and keep it from expiring. Safe for any thread.
 */
public record Queues(ClientDirectory directory, Backlog backlog, Groups groups) {

    /**
     * A queue, as the API shows it. A figure is null if it is not known.
     *
     * @param session client id for its dead letters
     * @param exclusiveTo client id of the only connection that may use it
     * @param gateway reads for all consumers; null if the queue is not in use
     * @param waiting messages that no consumer has
     */
    record QueueView(
            String name,
            String session,
            List<String> bindings,
            boolean isDurable,
            boolean isAutoDelete,
            @Nullable String exclusiveTo,
            @Nullable Long expiresMillis,
            @Nullable Long messageTtlMillis,
            @Nullable Long maxLength,
            @Nullable Long maxBytes,
            @Nullable String deadLetterExchange,
            @Nullable String deadLetterRoutingKey,
            @Nullable Long deliveryLimit,
            @Nullable Integer maxPriority,
            boolean hasSingleActiveConsumer,
            @Nullable String gateway,
            @Nullable Integer consumers,
            @Nullable Long waiting,
            @Nullable String waitingBound,
            @Nullable Integer unacknowledged,
            @Nullable Long deadLetters) {}

    record QueuePage(List<QueueView> items, @Nullable String next, List<Unreached> unreached) {}

    private record Load(
            @Nullable Integer consumers,
            @Nullable Long waiting,
            @Nullable String waitingBound,
            @Nullable Integer unacknowledged) {
        static final Load UNKNOWN = new Load(null, null, null, null);

        static Load of(GroupView group) {
            return new Load(
                    group.members(), group.waiting() - group.unfinished(), group.behindBound(), group.unfinished());
        }
    }

    /** In the order of the sessions. Leaves out queues that do not exist. */
    CompletionStage<QueuePage> describe(List<ClientId> sessions, @Nullable String next) {
        return groups.withMembers(sessions.stream().map(ClientId::value).toList())
                .thenCompose(running -> Stages.found(sessions.stream()
                                .map(id -> describe(id, running))
                                .toList())
                        .thenApply(views -> new QueuePage(views, next, running.unreached())));
    }

    private CompletionStage<Optional<QueueView>> describe(ClientId id, Groups.Running running) {
        String name = QueueIds.nameOf(id);
        return directory.find(id).thenCompose(found -> {
            QueueDefinition definition =
                    found.map(each -> QueueDefinition.of(each.state())).orElse(null);
            if (name == null || definition == null) {
                return CompletableFuture.completedStage(Optional.empty());
            }
            Found session = found.orElseThrow();
            GroupView group = running.byId().get(id.value());
            boolean isUnreached = session.entry().node() != null && running.mayLack(List.of(id.value()));
            CompletionStage<Load> load = group != null
                    ? CompletableFuture.completedStage(Load.of(group))
                    : isUnreached ? CompletableFuture.completedStage(Load.UNKNOWN) : stored(session, definition);
            return load.thenCombine(
                    backlog.deadLetters(id),
                    (figures, dead) -> Optional.of(view(name, session.entry(), definition, figures, dead)));
        });
    }

    private CompletionStage<Load> stored(Found session, QueueDefinition definition) {
        return backlog.ofQueue(session, definition)
                .thenApply(
                        count -> new Load(0, Backlog.valueOf(count.messages()), Backlog.boundOf(count.messages()), 0));
    }

    private static QueueView view(
            String name,
            ClientDirectory.Entry session,
            QueueDefinition definition,
            Load load,
            @Nullable Long deadLetters) {
        QueueSettings settings = definition.settings();
        QueuePolicy policy = settings.policy();
        QueuePolicy.Target target = policy.deadLetters();
        return new QueueView(
                name,
                session.client().value(),
                definition.bindings().stream().map(TopicFilter::value).toList(),
                settings.isDurable(),
                settings.isAutoDelete(),
                settings.isExclusive() ? settings.owner() : null,
                settings.expiresMillis() == 0 ? null : settings.expiresMillis(),
                settings.messageTtlMillis() == 0 && !policy.hasZeroTtl() ? null : settings.messageTtlMillis(),
                limit(policy.maxLength()),
                limit(policy.maxBytes()),
                target == null ? null : target.exchange(),
                target == null ? null : target.routingKey(),
                limit(policy.deliveryLimit()),
                policy.maxPriority() == 0 ? null : policy.maxPriority(),
                policy.isSingleActive(),
                session.node(),
                load.consumers,
                load.waiting,
                load.waitingBound,
                load.unacknowledged,
                deadLetters);
    }

    private static @Nullable Long limit(long value) {
        return value == QueuePolicy.UNLIMITED ? null : value;
    }
}
