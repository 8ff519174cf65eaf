// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.amqp.codec.AmqpException;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.amqp.mapping.Addresses;
import org.apache.rocketmq.mqtt.amqp.topology.Exchanges;
import org.apache.rocketmq.mqtt.amqp.topology.Topology;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.apache.rocketmq.mqtt.common.internal.queue.NamedQueues.Status;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.queue.QueuePolicy;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueSettings;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.MqttText;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.Authorizer.QueueAction;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer.Result;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;
import org.apache.rocketmq.mqtt.cs.queue.QueueMember;
import org.apache.rocketmq.mqtt.cs.session.ServiceSession;
import org.jspecify.annotations.Nullable;

/**
 * The queues as one connection may use them: checks its rights and the owners of exclusive queues, and deletes what ends
 * automatically. Names are local. Event loop only; stages complete there, and a refusal is an {@link AmqpException}.
 */
public final class Queues {
    private final ServiceSession session;
    private final AmqpServices services;
    private final OpenQueues open;
    final Tenant tenant;
    final Exchanges exchanges;
    final Access access;
    final QueueBindings bindings;
    final TopologyChanges topology;
    private int consumers;

    /** The queues with a dead-letter exchange to which messages were returned since the last request. */
    private final Set<String> unflushed = new LinkedHashSet<>(0);

    public Queues(ServiceSession session, AmqpServices services) {
        this.session = session;
        this.services = services;
        this.tenant = Tenant.of(session.id());
        this.exchanges = services.exchanges().of(tenant);
        this.open = new OpenQueues(session);
        this.access = new Access(session.permissions(), session.client().person(), tenant);
        this.bindings = new QueueBindings(this);
        this.topology = new TopologyChanges(this);
    }

    Executor loop() {
        return session.owner().executor();
    }

    <T> CompletionStage<T> onLoop(CompletionStage<T> stage) {
        return stage.whenCompleteAsync((result, fault) -> {}, session.owner().executor());
    }

    CompletionStage<Void> reserve(QuotaKind kind, String thing) {
        return onLoop(session.reserve(kind, thing));
    }

    String generatedName(String prefix) {
        return generatedName(session.host(), prefix);
    }

    static String generatedName(Host host, String prefix) {
        return prefix + host.newUuid().toString().replace("-", "");
    }

    static Status statusIn(QueueAnswer answer, String name) {
        return Optional.ofNullable(answer.status()).orElseThrow(() -> notFound(name));
    }

    static AmqpException notFound(String name) {
        return ReplyCode.NOT_FOUND.because("no queue '" + name + "'");
    }

    private static AmqpException locked(String name) {
        return ReplyCode.RESOURCE_LOCKED.because("cannot obtain exclusive access to locked queue '" + name
                + "' (expected: a queue of this connection, declared as before)");
    }

    /** For a queue that {@link #find} has allowed. */
    QueueMember member(String name) {
        return open.member(name);
    }

    CompletionStage<Status> ask(String name, QueueRequest request) {
        return member(name).ask(request).thenApply(answer -> statusIn(answer, name));
    }

    /** The names of the tenant's queues that pass a test. */
    CompletionStage<List<String>> findAll(Predicate<QueueDefinition> test) {
        return onLoop(services.queues().find(tenant, test));
    }

    /** Empty if there is no such queue. */
    CompletionStage<Optional<Status>> find(String name) {
        access.read(Access.topicOfQueue(name));
        if (MqttText.fault(name) != null) {
            throw ReplyCode.PRECONDITION_FAILED.because("queue name: " + MqttText.fault(name));
        }
        return inspect(name).thenCompose(answer -> {
            Status found = answer.status();
            QueueSettings settings = found == null ? null : found.definition().settings();
            return settings == null
                            || !settings.isExclusive()
                            || settings.owner().equals(session.id().value())
                    ? CompletableFuture.completedStage(Optional.ofNullable(found))
                    : deleteIfOrphaned(name, settings);
        });
    }

    /** The client has rejected or requeued a message of a member. */
    void returned(QueueMember member) {
        if (member.hasDeadLetterExchange()) {
            unflushed.add(Tenant.local(member.queue()));
        }
    }

    /** A client that has rejected a message expects to find its dead letter with the next request. */
    private CompletionStage<QueueAnswer> inspect(String name) {
        List<CompletionStage<QueueAnswer>> flushes = unflushed.stream()
                .map(each -> member(each).ask(new QueueRequest.Flush()))
                .toList();
        unflushed.clear();
        return Stages.all(flushes).thenCompose(done -> member(name).ask(new QueueRequest.Inspect()));
    }

    /** The gateway of the owner may have crashed. */
    private CompletionStage<Optional<Status>> deleteIfOrphaned(String name, QueueSettings settings) {
        return onLoop(services.queues()
                        .isConnected(
                                settings.owner(),
                                session::reaches,
                                session.owner().executor()))
                .thenCompose(isConnected -> {
                    if (isConnected) {
                        throw locked(name);
                    }
                    return delete(name, new QueueRequest.Delete(false, false, settings))
                            .thenApply(done -> Optional.empty());
                });
    }

    CompletionStage<Status> require(String name) {
        return find(name)
                .thenApply(found -> found.orElseThrow(() -> {
                    open.forget(name);
                    return notFound(name);
                }));
    }

    /** For those who take or drop its messages. Another user may have made the bindings. */
    CompletionStage<Status> requireReadable(String name, QueueAction action) {
        return require(name).thenApply(found -> {
            access.readAll(found);
            access.use(name, action);
            return found;
        });
    }

    /** @param mayCreate false for a reserved name */
    CompletionStage<Status> declare(String name, QueueSettings declared, boolean mayCreate) {
        Person person = access.person();
        // The stamp is left out, since the dead letters of a queue do not end with a change of the password.
        QueueSettings wanted =
                declared.declaredBy(new Person(person.client(), person.user(), person.address(), person.rules()));
        return find(name)
                .thenCompose(found -> {
                    if (found.isEmpty() && !mayCreate) {
                        throw ReplyCode.ACCESS_REFUSED.because(
                                "queue name '" + name + "' contains reserved prefix 'amq.*'");
                    } else if (found.isEmpty()) {
                        checkDeadLetters(wanted.policy().deadLetters());
                    }
                    return found.isPresent()
                            ? CompletableFuture.completedStage(null)
                            : onLoop(services.queues().reserve(tenant.qualify(name)))
                                    .thenCompose(hasRoom -> reserve(
                                            QuotaKind.QUEUES,
                                            QueueIds.sessionOf(tenant.qualify(name))
                                                    .value()));
                })
                .thenCompose(reserved ->
                        ask(name, new QueueRequest.Declare(wanted, tenant.qualify(Access.topicOfQueue(name)))))
                .thenApply(status -> {
                    requireSame(name, wanted, status.definition().settings());
                    if (wanted.isExclusive()) {
                        open.owned.put(name, status.definition().settings());
                    }
                    return status;
                });
    }

    /** Each dead letter is checked again, since it may keep its own key, and rules change. */
    private void checkDeadLetters(QueuePolicy.@Nullable Target target) {
        String key = target == null ? null : target.routingKey();
        if (target != null && key != null) {
            access.publishLocal(AmqpException.checked(() -> Addresses.topicOf(target.exchange(), key)));
        }
    }

    private static void requireSame(String name, QueueSettings wanted, QueueSettings present) {
        if (!wanted.owner().equals(present.owner())) {
            throw locked(name);
        }
        Arguments.requireEquivalent(name, wanted, present);
    }

    CompletionStage<Void> bind(String name, TopicFilter filter) {
        return latestTopology().thenCompose(seen -> bindings.bind(seen, name, Binding.of(filter)));
    }

    /** Checks no rights. */
    CompletionStage<QueueAnswer> delete(String name, QueueRequest.Delete request) {
        return member(name).ask(request).thenCompose(answer -> {
            boolean isDeleted = answer.result() == Result.DONE;
            if (isDeleted || (answer.result() == Result.NOT_FOUND && request.only() == null)) {
                open.forget(name);
            }
            if (!isDeleted) {
                return CompletableFuture.completedStage(answer);
            }
            List<Binding> removed = statusIn(answer, name).definition().ways().stream()
                    .filter(Binding::isOfQueue)
                    .toList();
            boolean isAwaited = request.only() == null || removed.stream().anyMatch(Binding::mattersToPublishers);
            return onLoop(isAwaited ? exchanges.announceDeletedQueue() : CompletableFuture.<Void>completedStage(null))
                    .thenCompose(known -> topology.deleteUnusedSources(removed))
                    .thenApply(done -> answer);
        });
    }

    /** {@link #consumerEnded} must follow. */
    void countConsumer() {
        int most = session.settings().maxSubscriptionsPerClient();
        if (consumers >= most) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    "too many consumers on this connection (expected: at most maxSubscriptionsPerClient=" + most + ")");
        }
        consumers++;
        services.meters().consumers.up();
    }

    void consumerEnded() {
        consumers--;
        services.meters().consumers.down();
    }

    /** To be called regularly. */
    public void leaveUnused() {
        open.leaveUnused();
    }

    /** Deletes the exclusive queues, after the last channel has ended. If that fails, they expire. */
    public CompletionStage<Void> close() {
        return Stages.all(new TreeMap<>(open.owned)
                        .entrySet().stream()
                                .map(each ->
                                        delete(each.getKey(), new QueueRequest.Delete(false, false, each.getValue())))
                                .toList())
                .whenComplete((done, fault) -> open.leaveAll());
    }

    /** Reads the exchanges and their links, and continues on the event loop. */
    CompletionStage<Topology> latestTopology() {
        return onLoop(exchanges.latest());
    }
}
