// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.resource.Client.Connected;
import org.apache.rocketmq.mqtt.api.resource.ClientOperations.Connections;
import org.apache.rocketmq.mqtt.common.internal.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.internal.LocalSubscriptions.Group;
import org.apache.rocketmq.mqtt.common.internal.QueueIds;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.Found;
import org.apache.rocketmq.mqtt.common.port.StoredQueues.Waiting;
import org.jspecify.annotations.Nullable;

/**
 * Finds the state of shared groups. One gateway reads for a group while it has connected members, and knows its
 * figures. Without members, its stored session tells how many messages wait. Safe for any thread.
 */
public final class Groups {

    private static final int MAX_REPORTED = 2_000;

    private final ClientDirectory directory;
    private final Backlog backlog;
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
     * @param unfinished those that members have, or get next
     * @param oldestAt when the oldest one was stored, or reached the group
     */
    record GroupView(
            String id,
            @Nullable String gateway,
            int members,
            @Nullable Long behind,
            int unfinished,
            @Nullable Instant oldestAt,
            double arrivingPerSecond,
            double finishedPerSecond,
            @Nullable Instant expiresAt) {

        static GroupView of(Group group, String gateway, Instant now) {
            return new GroupView(
                    group.id(),
                    gateway,
                    group.members(),
                    group.backlog() + group.unfinished(),
                    group.unfinished(),
                    group.unfinished() == 0 ? null : now.minusMillis(group.oldestMillis()),
                    Numbers.rounded(group.arrivingPerSecond()),
                    Numbers.rounded(group.finishedPerSecond()),
                    null);
        }

        long waiting() {
            return behind == null ? 0 : behind;
        }

        GroupView since(long storedAtMillis) {
            Instant storedAt = Instant.ofEpochMilli(storedAtMillis);
            Instant oldest =
                    storedAtMillis == 0 || (oldestAt != null && oldestAt.isBefore(storedAt)) ? oldestAt : storedAt;
            return new GroupView(
                    id, gateway, members, behind, unfinished, oldest, arrivingPerSecond, finishedPerSecond, expiresAt);
        }
    }

    public Groups(
            ClientDirectory directory,
            Backlog backlog,
            Supplier<LocalSubscriptions> subscriptions,
            GatewayCalls calls) {
        this.directory = directory;
        this.backlog = backlog;
        String self = calls.nodes().self();
        read = calls.define(
                "groups.read",
                Wanted.class,
                Part.class,
                wanted -> CompletableFuture.completedStage(new Part(subscriptions.get().groups().stream()
                        .filter(group -> wanted.ids == null
                                ? !group.id().startsWith(QueueIds.PREFIX)
                                : wanted.ids.contains(group.id()))
                        .map(group -> GroupView.of(group, self, calls.host().instant()))
                        .sorted(Comparator.comparingLong(GroupView::waiting).reversed())
                        .limit(MAX_REPORTED)
                        .toList())));
        members = calls.define(
                "groups.members",
                MemberQuestion.class,
                Connections.class,
                question -> subscriptions
                        .get()
                        .members(new ClientId(question.group), question.most)
                        .thenApply(found -> new Connections(found.stream()
                                .map(each -> Connected.of(self, each))
                                .toList())));
    }

    /** The groups that have connected members, by their ids. Those of gateways that do not answer are missing. */
    record Running(Map<String, GroupView> byId, List<Unreached> unreached) {

        boolean mayLack(List<String> ids) {
            return !unreached.isEmpty() && !byId.keySet().containsAll(ids);
        }
    }

    /** @param ids null: all */
    CompletionStage<Running> withMembers(@Nullable List<String> ids) {
        if (ids != null && ids.isEmpty()) {
            return CompletableFuture.completedStage(new Running(Map.of(), List.of()));
        }
        return read.askLiving(new Wanted(ids))
                .thenApply(answers -> new Running(
                        answers.answers().stream()
                                .flatMap(part -> part.items.stream())
                                .collect(Collectors.toMap(GroupView::id, group -> group, (one, whileItMoves) -> one)),
                        answers.unreached()));
    }

    /** In the order of the ids. Leaves out groups that do not exist. */
    CompletionStage<List<GroupView>> describe(List<String> ids) {
        return withMembers(ids).thenCompose(running -> {
            List<CompletableFuture<Optional<GroupView>>> all = ids.stream()
                    .map(id -> describe(id, running.byId.get(id)).toCompletableFuture())
                    .toList();
            return Stages.all(all)
                    .thenApply(done ->
                            all.stream().flatMap(each -> each.join().stream()).toList());
        });
    }

    private CompletionStage<Optional<GroupView>> describe(String id, @Nullable GroupView running) {
        if (running != null && running.waiting() == running.unfinished) { // brokers know nothing older
            return CompletableFuture.completedStage(Optional.of(running));
        }
        return directory
                .find(new ClientId(id))
                .thenCompose(found -> found.isEmpty()
                        ? CompletableFuture.completedStage(Optional.ofNullable(running))
                        : waiting(found.get())
                                .thenApply(waiting ->
                                        Optional.of((running == null ? stored(found.get(), waiting) : running)
                                                .since(waiting.oldestAtMillis()))));
    }

    private CompletionStage<Waiting> waiting(Found group) {
        TopicFilter filter = new TopicFilter(group.entry().client().value()).withoutGroup();
        return filter == null
                ? CompletableFuture.completedStage(Waiting.UNKNOWN)
                : backlog.count(backlog.queues().queueOf(filter), group.state().positions());
    }

    private static GroupView stored(Found group, Waiting waiting) {
        ClientDirectory.Entry entry = group.entry();
        int unfinished = group.state().inflight().size();
        return new GroupView(
                entry.client().value(),
                entry.node(),
                0,
                waiting.isComplete() || waiting.messages() > 0 ? waiting.messages() + unfinished : null,
                unfinished,
                null,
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
