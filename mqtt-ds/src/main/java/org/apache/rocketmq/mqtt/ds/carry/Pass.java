// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.carry;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass over all stored sessions. It first finds those with an old backlog, so that the commands of single devices can be
 * copied before the broadcasts to a fleet. Owned by the scheduler's thread.
 */
final class Pass {
    private static final Logger LOG = LoggerFactory.getLogger(Pass.class);
    private static final int PAGE = 500;

    /** When the sessions that were found have so many light queues, they are carried over before the search goes on. */
    private static final int MOST_QUEUES = 250_000;

    /** So many sessions share the wait until their copies are safe. */
    private static final int BATCH = 256;

    private final CarryContext context;
    private final Pace pace;
    private final List<Broker> brokers;
    private final Destinations destinations;
    private final Risks risks = new Risks();

    /** The sessions that were found, and their light queues with old messages. */
    private final Map<ClientId, List<QueueName>> due = new LinkedHashMap<>();

    /** How many of these sessions read each light queue. */
    private final Map<QueueName, Integer> readers = new HashMap<>();

    private int queues;

    /** @param brokers those that can be read; at least one */
    Pass(CarryContext context, List<Broker> brokers, BooleanSupplier hasDuty) {
        this.context = context;
        this.brokers = brokers;
        this.pace = new Pace(context, hasDuty);
        this.destinations = new Destinations(context.cluster(), context.owner(), context.writable());
    }

    /** Never fails. */
    CompletionStage<Risks> run() {
        CompletionStage<Void> all = visit(
                        new ClientDirectory.Selection("", ClientDirectory.State.AWAY, null), null, this::check)
                .thenCompose(done -> carryDue())
                .thenCompose(done -> context.inTurn(
                        GroupCheck.PREFIXES,
                        prefix -> visit(new ClientDirectory.Selection(prefix, null, null), null, this::checkGroup)));
        return noteFailure("all", all).thenApply(done -> risks);
    }

    private CompletionStage<Void> visit(
            ClientDirectory.Selection selection,
            @Nullable String after,
            Function<ClientId, CompletionStage<?>> action) {
        return pace.read(() -> context.clients().list(selection, after, PAGE))
                .thenCompose(page -> context.forEach(
                                page.entries(),
                                entry -> noteFailure(entry.client().value(), action.apply(entry.client())))
                        .thenCompose(done -> queues < MOST_QUEUES ? CompletableFuture.completedStage(null) : carryDue())
                        .thenCompose(done -> page.next() == null
                                ? CompletableFuture.completedStage(null)
                                : visit(selection, page.next(), action)));
    }

    /** One session must not hold up the others. */
    private CompletionStage<Void> noteFailure(String name, CompletionStage<?> work) {
        return work.handleAsync(
                (done, fault) -> {
                    if (fault != null) {
                        LOG.debug("client={} its backlog is not checked or copied", name, fault);
                        risks.failed(name, fault);
                    }
                    return null;
                },
                context.owner());
    }

    private CompletionStage<Void> ifAbsent(ClientId client, Function<QueueWalk.Reading, CompletionStage<Void>> action) {
        return pace.read(() -> context.clients().find(client))
                .thenCompose(found -> found.filter(each -> AbsentClient.isAbsent(each.entry()))
                        .map(each -> action.apply(new QueueWalk.Reading(
                                context,
                                pace,
                                new AbsentClient(
                                        each,
                                        context.limits().get(),
                                        context.host().millis()))))
                        .orElse(CompletableFuture.completedStage(null)));
    }

    private CompletionStage<Void> check(ClientId client) {
        return ifAbsent(
                client,
                reading -> new AgeCheck(reading, brokers)
                        .run()
                        .thenAcceptAsync(
                                old -> {
                                    context.checked().increment();
                                    if (!old.isEmpty()) {
                                        due.put(client, List.copyOf(old));
                                        reading.client()
                                                .sources
                                                .keySet()
                                                .forEach(queue -> readers.merge(queue, 1, Integer::sum));
                                        queues += reading.client().sources.size();
                                    }
                                },
                                context.owner()));
    }

    private CompletionStage<Void> checkGroup(ClientId group) {
        GroupCheck check = new GroupCheck(context, Retention.shortestOf(brokers));
        return pace.read(() -> context.clients()
                        .find(group)
                        .thenCompose(found ->
                                found.map(check::hasOldBacklog).orElse(CompletableFuture.completedStage(false))))
                .thenAccept(isOld -> {
                    if (isOld) {
                        risks.add(Risks.Reason.NO_CLIENT, GroupCheck.nameOf(group));
                    }
                });
    }

    private boolean isBroadcast(QueueName queue) {
        return readers.getOrDefault(queue, 0) > 1;
    }

    private CompletionStage<Void> carryDue() {
        Map<Boolean, List<ClientId>> byBroadcast = due.entrySet().stream()
                .collect(Collectors.partitioningBy(
                        each -> each.getValue().stream().allMatch(this::isBroadcast),
                        Collectors.mapping(Map.Entry::getKey, Collectors.toList())));
        List<List<ClientId>> batches = Stream.of(false, true)
                .flatMap(isBroadcast -> Objects.requireNonNull(byBroadcast.get(isBroadcast)).stream()
                        .gather(Gatherers.windowFixed(BATCH)))
                .toList();
        return context.inTurn(batches, this::carry).thenRun(() -> {
            due.clear();
            readers.clear();
            queues = 0;
        });
    }

    private CompletionStage<Void> carry(List<ClientId> clients) {
        Map<Broker, Long> cuts = new LinkedHashMap<>();
        List<Run> runs = new ArrayList<>();
        return context.inTurn(
                        brokers,
                        broker -> pace.read(() ->
                                        context.cluster().calls().markers().indexedEnd(broker))
                                .thenAccept(cut -> cuts.put(broker, cut)))
                .thenCompose(done -> context.forEach(
                        clients,
                        client -> noteFailure(client.value(), ifAbsent(client, reading -> copy(reading, cuts, runs)))))
                .thenCompose(done -> Stages.all(runs.stream()
                        .map(Run::broker)
                        .distinct()
                        .map(destinations::awaitSafe)
                        .toList()))
                .thenCompose(done ->
                        context.forEach(runs, run -> noteFailure(run.client().id.value(), commit(run))));
    }

    private CompletionStage<Void> copy(QueueWalk.Reading reading, Map<Broker, Long> cuts, List<Run> runs) {
        ClientId client = reading.client().id;
        return destinations.of(client).thenCompose(destination -> {
            if (destination.isEmpty()) {
                risks.add(Risks.Reason.DISK_FULL, client.value());
                return CompletableFuture.completedStage(null);
            }
            Selection selection = new Selection(reading, cuts, this::isBroadcast);
            return selection.choose().thenCompose(chosen -> {
                if (selection.leavesOld()) {
                    risks.add(Risks.Reason.TOO_LARGE, client.value());
                }
                return selection.isDue()
                        ? Run.write(reading, selection, destination.orElseThrow())
                                .thenAccept(runs::add)
                        : CompletableFuture.completedStage(null);
            });
        });
    }

    private CompletionStage<Void> commit(Run run) {
        return run.commit(context, pace).thenAccept(isChanged -> {
            LOG.debug("client={} broker={} copies={} used={}", run.client().id, run.broker(), run.copies(), isChanged);
            if (isChanged) {
                context.carried().increment();
                context.copies().add(run.copies());
                run.discards()
                        .forEach(
                                (why, messages) -> why.counter(context.meters()).add(messages));
            }
        });
    }
}
