// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.resource.Numbers;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientOperations.Connections;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCount;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions.Group;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.Found;
import org.jspecify.annotations.Nullable;

/**
 * Finds the state of shared groups. One gateway reads for a group while it has connected members, and knows its
 * figures. Without members, its stored session tells how many messages wait. Safe for any thread.
 */
public final class Groups {

    private static final int MAX_REPORTED = 2_000;

    private final ClientDirectory directory;
    private final Backlog backlog;
    private final String self;
    private final Operation<Wanted, Part> read;
    private final Operation<MemberQuestion, Connections> members;

    /** @param ids null: those that are furthest behind, without AMQP queues */
    record Wanted(@Nullable List<String> ids) {}

    record Part(List<GroupView> items) {}

    record MemberQuestion(String group, int most) {}

    /**
     * A group, as the API shows it.
     *
     * @param gateway reads for all members; null if none is connected
     * @param behind messages that no member has acknowledged, with the {@code unfinished} ones; null if not known
     * @param behindBound null if {@code behind} is
     * @param unfinished those that members have, or get next
     * @param oldestAt when the oldest one was stored, or reached the group
     */
    public record GroupView(
            String id,
            @Nullable String gateway,
            int members,
            @Nullable Long behind,
            @Nullable String behindBound,
            int unfinished,
            @Nullable Instant oldestAt,
            double arrivingPerSecond,
            double finishedPerSecond,
            @Nullable Instant expiresAt) {

        static GroupView of(Group group, BacklogCount unread, String gateway, Instant now) {
            Count behind = unread.messages().plus(Count.exactly(group.unfinished()));
            Instant oldest = Stream.of(
                            Backlog.oldestOf(unread),
                            group.unfinished() == 0 ? null : now.minusMillis(group.oldestMillis()))
                    .filter(Objects::nonNull)
                    .min(Comparator.naturalOrder())
                    .orElse(null);
            return new GroupView(
                    group.id(),
                    gateway,
                    group.members(),
                    behind.value(),
                    behind.bound(),
                    group.unfinished(),
                    oldest,
                    Numbers.rounded(group.arrivingPerSecond()),
                    Numbers.rounded(group.finishedPerSecond()),
                    null);
        }

        public long waiting() {
            return behind == null ? 0 : behind;
        }

        Count count() {
            return behind == null || behindBound == null ? Count.UNKNOWN : Count.of(behind, behindBound);
        }
    }

    public Groups(
            ClientDirectory directory,
            Backlog backlog,
            Supplier<LocalSubscriptions> subscriptions,
            ClientOperations operations,
            GatewayCalls calls) {
        this.directory = directory;
        this.backlog = backlog;
        self = calls.nodes().self();
        read = calls.define(
                "groups.read",
                Wanted.class,
                Part.class,
                wanted -> subscriptions
                        .get()
                        .groups(id ->
                                wanted.ids == null ? !QueueIds.isSession(new ClientId(id)) : wanted.ids.contains(id))
                        .thenCompose(this::count));
        members = calls.define(
                "groups.members",
                MemberQuestion.class,
                Connections.class,
                question -> operations.connections(
                        subscriptions.get().members(new ClientId(question.group), question.most)));
    }

    private CompletionStage<Part> count(List<Group> groups) {
        Instant now = backlog.host().instant();
        List<CompletionStage<GroupView>> views = groups.stream()
                .map(group -> backlog.count(group.unread()).thenApply(unread -> GroupView.of(group, unread, self, now)))
                .toList();
        return Stages.results(views)
                .thenApply(all -> new Part(all.stream()
                        .sorted(Comparator.comparingLong(GroupView::waiting).reversed())
                        .limit(MAX_REPORTED)
                        .toList()));
    }

    /** The groups that have connected members, by their ids. Those of gateways that do not answer are missing. */
    public record Running(Map<String, GroupView> byId, List<Unreached> unreached) {

        boolean mayLack(List<String> ids) {
            return !unreached.isEmpty() && !byId.keySet().containsAll(ids);
        }
    }

    /** @param ids null: all */
    public CompletionStage<Running> withMembers(@Nullable List<String> ids) {
        if (ids != null && ids.isEmpty()) {
            return CompletableFuture.completedStage(new Running(Map.of(), List.of()));
        }
        return backlog.patiently(
                        () -> read.askLiving(new Wanted(ids)),
                        answers -> answers.answers().stream()
                                .flatMap(part -> part.items.stream())
                                .anyMatch(group -> group.count().isOpen()))
                .thenApply(answers -> new Running(
                        answers.answers().stream()
                                .flatMap(part -> part.items.stream())
                                .collect(Collectors.toMap(GroupView::id, group -> group, (one, whileItMoves) -> one)),
                        answers.unreached()));
    }

    /** In the order of the ids. Leaves out groups that do not exist. */
    CompletionStage<List<GroupView>> describe(List<String> ids) {
        return withMembers(ids)
                .thenCompose(running -> Stages.found(ids.stream()
                        .map(id -> describe(id, running.byId.get(id)))
                        .toList()));
    }

    private CompletionStage<Optional<GroupView>> describe(String id, @Nullable GroupView running) {
        if (running != null) {
            return CompletableFuture.completedStage(Optional.of(running));
        }
        return directory
                .find(new ClientId(id))
                .thenCompose(found -> found.isEmpty()
                        ? CompletableFuture.completedStage(Optional.empty())
                        : backlog.ofGroup(found.get()).thenApply(count -> Optional.of(stored(found.get(), count))));
    }

    private static GroupView stored(Found group, BacklogCount count) {
        ClientDirectory.Entry entry = group.entry();
        int unfinished = group.state().inflight().size();
        return new GroupView(
                entry.client().value(),
                entry.node(),
                0,
                Backlog.valueOf(count.messages()),
                Backlog.boundOf(count.messages()),
                (int) Math.min(unfinished, count.messages().value()),
                Backlog.oldestOf(count),
                0,
                0,
                entry.node() == null ? Instant.ofEpochMilli(entry.expiresAtMillis()) : null);
    }

    record Members(List<Client> clients, List<Unreached> unreached) {}

    CompletionStage<Members> members(ClientId group, int most) {
        return members.askLiving(new MemberQuestion(group.value(), most))
                .thenApply(answers -> new Members(
                        answers.answers().stream()
                                .flatMap(part -> part.connections().stream())
                                .map(Client::of)
                                .sorted(Comparator.comparing(Client::id))
                                .limit(most)
                                .toList(),
                        answers.unreached()));
    }
}
