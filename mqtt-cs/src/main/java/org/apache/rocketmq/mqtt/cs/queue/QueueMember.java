// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import io.netty.util.concurrent.Future;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.queue.NamedQueues;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup;
import org.apache.rocketmq.mqtt.cs.group.GroupName;
import org.apache.rocketmq.mqtt.cs.group.GroupServices;
import org.apache.rocketmq.mqtt.cs.group.LocalGroup;
import org.apache.rocketmq.mqtt.cs.group.OrderBy;
import org.apache.rocketmq.mqtt.cs.group.SharedGroups;
import org.apache.rocketmq.mqtt.cs.group.request.GroupAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One user of a named queue, wherever the queue is held: a consumer, or a member without a window that only makes
 * requests. Belongs to the event loop of its user, except for what {@link GroupMember} requires; stages complete there.
 */
public final class QueueMember implements GroupMember {
    private static final Logger LOG = LoggerFactory.getLogger(QueueMember.class);

    /** Long enough for another gateway to take the queue over, and for the metadata to elect a leader. */
    private static final long PATIENCE_SECONDS = 30;

    /** How long a get waits for a message that this gateway must read from RocketMQ. */
    private static final long READ_SECONDS = 5;

    private final GroupServices loop;
    private final GroupName name;
    private final LocalGroup group;
    private final Role role;
    private final CompletionStage<Void> joined;
    private CompletionStage<?> lastRequest = CompletableFuture.completedStage(null);
    private long requests;

    /** Null unless {@link #get} waits for its message. */
    private @Nullable CompletableFuture<GroupMessage> wanted;

    /** Messages that the user has, and requests without an answer. */
    private int unanswered;

    /** The latest answers, true for a rejection; at most one window. A change of the queue's holder can lose them. */
    private final Map<Delivery.Queued, Boolean> settled = new LinkedHashMap<>();

    /** This member is storing these messages as dead letters. */
    private final Set<Delivery.Queued> burying = new HashSet<>(0);

    private volatile boolean isLeaving;
    private boolean hasLeft;
    private boolean hasDeadLetterExchange;

    /**
     * @param window 0 for a member that only makes requests
     * @param onMessage each message needs one answer, also if the member leaves
     */
    public record Role(
            ClientId client,
            int window,
            boolean isExclusive,
            int priority,
            Consumer<GroupMessage> onMessage,
            Runnable onDismissed) {
        public static Role forRequests(ClientId client) {
            return new Role(client, 0, false, 0, message -> {}, () -> {});
        }
    }

    /** @param message null unless the result is {@code DONE} */
    public record Got(QueueAnswer answer, @Nullable GroupMessage message) {}

    /** Keeps the queue's session claimed until {@link #leave}. */
    public QueueMember(SharedGroups groups, GroupServices loop, String queue, Role role) {
        this.loop = loop;
        this.role = role;
        this.name = GroupName.ofQueue(queue);
        this.group = groups.open(name, loop);
        this.joined = group.join(this, OrderBy.NONE);
    }

    public ClientId client() {
        return role.client;
    }

    @Override
    public Qos qos() {
        return Qos.AT_LEAST_ONCE;
    }

    /** A member that is leaving is no consumer, also for the next holder of the queue. */
    @Override
    public int window() {
        return isLeaving ? 0 : role.window;
    }

    @Override
    public boolean isStored() {
        return false;
    }

    @Override
    public boolean isExclusive() {
        return role.isExclusive;
    }

    @Override
    public int priority() {
        return role.priority;
    }

    @Override
    public void dismiss() {
        PortCall.execute(loop.executor(), role.onDismissed);
    }

    @Override
    public void take(List<GroupMessage> messages) {
        PortCall.execute(loop.executor(), () -> taken(messages));
    }

    private void taken(List<GroupMessage> messages) {
        if (hasLeft) {
            return; // the queue has taken them back
        }
        for (GroupMessage message : messages) {
            unanswered++;
            Boolean wasRejected = message.isRedelivered() ? settled.get(message.source()) : null;
            if (wasRejected != null) {
                settle(message, wasRejected);
            } else if (burying.contains(message.source())) {
                ignoreCopy();
            } else if (role.window > 0 && !isLeaving) {
                role.onMessage.accept(message);
            } else if (wanted == null || !wanted.complete(message)) {
                giveBack(message);
            }
        }
    }

    /** Fails with RETRY if no gateway can serve the queue in time. The request may have taken effect then. */
    public CompletionStage<QueueAnswer> ask(QueueRequest request) {
        return inOrder(() -> send(request));
    }

    /** Takes the next message, for a member without a window. */
    public CompletionStage<Got> get() {
        return inOrder(() -> {
            CompletableFuture<GroupMessage> next = new CompletableFuture<>();
            wanted = next;
            return askFor(inTime(next)).whenComplete((got, fault) -> {
                wanted = null;
                if (!next.cancel(false) && (got == null || got.message == null)) { // an earlier holder has given one
                    CompletionStage<Void> _ = next.thenAccept(this::giveBack);
                }
            });
        });
    }

    /** Asks again if the given message does not arrive: one that cannot be read goes back to the queue. */
    private CompletionStage<Got> askFor(CompletableFuture<GroupMessage> next) {
        return send(new QueueRequest.Get()).thenCompose(answer -> {
            boolean hasMessage = answer.result() == QueueAnswer.Result.DONE
                    || (answer.result() == QueueAnswer.Result.EMPTY && next.isDone());
            if (!hasMessage) {
                return CompletableFuture.completedStage(new Got(answer, null));
            }
            QueueAnswer done = new QueueAnswer(QueueAnswer.Result.DONE, answer.status());
            return waitFor(next)
                    .thenCompose(
                            over -> next.isDone() ? next.thenApply(message -> new Got(done, message)) : askFor(next));
        });
    }

    private CompletionStage<Void> waitFor(CompletableFuture<GroupMessage> next) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        Future<?> timer = loop.executor().schedule(() -> over.complete(null), READ_SECONDS, TimeUnit.SECONDS);
        CompletionStage<?> _ = next.whenComplete((message, fault) -> over.complete(null));
        return over.thenRun(() -> timer.cancel(false));
    }

    private <T> CompletionStage<T> inOrder(Supplier<CompletionStage<T>> request) {
        unanswered++;
        CompletionStage<T> answer = lastRequest
                .handle((result, faultOfAnother) -> request)
                .thenCompose(Supplier::get)
                .whenComplete((result, fault) -> answered());
        lastRequest = answer;
        return answer;
    }

    private CompletionStage<QueueAnswer> send(QueueRequest request) {
        CompletableFuture<QueueAnswer> result = inTime(new CompletableFuture<>());
        long number = ++requests;
        CompletionStage<Void> _ = joined.thenRun(() -> attempt(number, request, result));
        return result;
    }

    private void attempt(long number, QueueRequest request, CompletableFuture<QueueAnswer> result) {
        if (result.isDone()) {
            return;
        }
        CompletionStage<?> _ = group.ask(this, number, request)
                .whenCompleteAsync(
                        (answer, fault) -> {
                            if (fault == null && answer.result() != QueueAnswer.Result.AGAIN) {
                                noteSettings(answer.status());
                                result.complete(answer);
                            } else {
                                LOG.debug("group={} request={} is repeated", name, request, fault);
                                Timers.after(
                                        loop.executor(),
                                        GroupAnswer.WAIT_MILLIS,
                                        () -> attempt(number, request, result));
                            }
                        },
                        loop.executor());
    }

    private void noteSettings(NamedQueues.@Nullable Status status) {
        hasDeadLetterExchange =
                status != null && status.definition().settings().policy().deadLetters() != null;
    }

    /** As the last answer of the queue has told. */
    public boolean hasDeadLetterExchange() {
        return hasDeadLetterExchange;
    }

    public String queue() {
        return Objects.requireNonNull(QueueIds.nameOf(name.session()));
    }

    private <T> CompletableFuture<T> inTime(CompletableFuture<T> result) {
        Runnable giveUp = () -> result.completeExceptionally(new GatewayException(
                Category.RETRY, "the queue did not answer in " + PATIENCE_SECONDS + " s (expected: try again)"));
        Future<?> timer = loop.executor().schedule(giveUp, PATIENCE_SECONDS, TimeUnit.SECONDS);
        CompletionStage<?> _ = result.whenComplete((value, fault) -> timer.cancel(false));
        return result;
    }

    public void acknowledge(GroupMessage message) {
        settle(message, false);
    }

    private void settle(GroupMessage message, boolean isRejected) {
        if (settled.put(message.source(), isRejected) == null && settled.size() > role.window) {
            settled.remove(settled.keySet().iterator().next());
        }
        if (isRejected) {
            group.returned(this, message.source(), SharedGroup.Reason.REJECTED);
        } else {
            group.done(this, message.source());
        }
        answered();
    }

    /** Puts a message back that the client has seen. */
    public void requeue(GroupMessage message) {
        group.returned(this, message.source(), SharedGroup.Reason.REQUEUED);
        answered();
    }

    /** Puts a message back that the client has not seen. */
    public void giveBack(GroupMessage message) {
        group.returned(this, message.source(), SharedGroup.Reason.UNSENT);
        answered();
    }

    /** For a second copy of a message that the user has: the answer to the first counts for both. */
    public void ignoreCopy() {
        answered();
    }

    /** The client does not want the message, which becomes a dead letter. */
    public void reject(GroupMessage message) {
        settle(message, true);
    }

    /** The message has expired before the client could be sent it. */
    public void expire(GroupMessage message) {
        group.returned(this, message.source(), SharedGroup.Reason.EXPIRED);
        answered();
    }

    /** Moves a message to the dead letters of the queue. This member has it until then. */
    public void bury(GroupMessage message, String reason) {
        burying.add(message.source());
        new DeadLetters(name, loop).store(() -> message.content().find(loop.executor()), reason, () -> true, () -> {
            burying.remove(message.source());
            acknowledge(message);
        });
    }

    private void answered() {
        unanswered--;
        leaveIfIdle();
    }

    public boolean isIdle() {
        return unanswered == 0;
    }

    /** Takes no further messages, and leaves when all messages and requests are answered. May be called again. */
    public void leave() {
        boolean wasConsumer = window() > 0;
        isLeaving = true;
        if (wasConsumer) {
            group.stop(this);
        }
        leaveIfIdle();
    }

    private void leaveIfIdle() {
        if (isLeaving && isIdle() && !hasLeft) {
            hasLeft = true;
            group.leave(this, false);
        }
    }
}
