// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.apache.rocketmq.mqtt.common.internal.queue.NamedQueues;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.deliver.DeliveryReport;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.group.GroupName;
import org.apache.rocketmq.mqtt.cs.group.GroupRules;
import org.apache.rocketmq.mqtt.cs.group.GroupServices;
import org.apache.rocketmq.mqtt.cs.group.GroupSession;
import org.apache.rocketmq.mqtt.cs.group.QueueFactory;
import org.apache.rocketmq.mqtt.cs.group.dispatch.GroupDispatcher;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer.Result;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;

/**
 * Answers the requests of the members of a named queue, one after another, at the gateway that holds it. Each member has
 * one request at a time. A failure ends the session, and the members ask the next one. Event loop only.
 */
public final class QueueRequests implements GroupRules {

    /** Up to this backlog, each get counts the queue again. */
    private static final int SHORT_BACKLOG = 32;

    /** A flush only orders the requests of a client, which must not wait for a broker that is away. */
    private static final int FLUSH_SECONDS = 2;

    private final QueueSession session;
    private final GroupDispatcher dispatcher;
    private final QueueDispatch dispatch;
    private final Map<GroupMember, Asked> latest = new LinkedHashMap<>();
    private final Set<GroupMember> dismissed = new HashSet<>();
    private CompletableFuture<?> last;
    private List<QueueDefinition.Span> passedBefore = List.of();
    private boolean isClosed;

    // for the expiry of an unused queue
    private long usedAtNanos;
    private boolean wasUsed = true;
    private boolean isExpiring;

    private record Asked(long number, CompletableFuture<QueueAnswer> answer) {}

    private QueueRequests(QueueSession session, GroupDispatcher dispatcher) {
        this.session = session;
        this.dispatcher = dispatcher;
        this.dispatch = new QueueDispatch(session, dispatcher);
        this.last = session.resumed;
    }

    /** The {@link QueueFactory} of all queues. */
    public static QueueFactory.Parts withSession(
            GroupName name, GroupServices loop, GroupSession.Listener listener, GroupDispatcher dispatcher) {
        QueueSession session = new QueueSession(name, loop, listener);
        return new QueueFactory.Parts(session, new QueueRequests(session, dispatcher));
    }

    @Override
    public boolean admit(GroupMember member) {
        boolean isRefused = member.window() > 0
                && (session.definition() == null
                        || (member.isExclusive() && session.policy().isSingleActive())
                        || dispatcher.consumers().stream()
                                .anyMatch(other -> other.isExclusive() || member.isExclusive()));
        if (isRefused) {
            dismiss(member);
        }
        wasUsed |= !isRefused && member.window() > 0;
        return !isRefused;
    }

    private void dismiss(GroupMember member) {
        dismissed.add(member);
        member.dismiss();
    }

    @Override
    public void left(GroupMember member) {
        noteUse();
        dismissed.remove(member);
        latest.remove(member);
    }

    @Override
    public CompletionStage<QueueAnswer> ask(GroupMember member, long number, QueueRequest request) {
        expireIfUnused();
        Asked before = latest.get(member);
        if (before != null && before.number == number && !QueueAnswer.AGAIN.equals(before.answer.getNow(null))) {
            return before.answer;
        } else if (isClosed || isExpiring) {
            return QueueAnswer.again();
        } else if (request instanceof QueueRequest.Inspect && !sortsOrTrims()) { // reads only what is stored
            return answer(member, request);
        }
        CompletableFuture<QueueAnswer> answer = new CompletableFuture<>();
        latest.put(member, new Asked(number, answer));
        inOrder(() -> catchUp()
                .thenCompose(done -> isClosed ? QueueAnswer.again() : answer(member, request))
                .thenAccept(result -> {
                    usedAtNanos = session.nanoTime();
                    answer.complete(result);
                }));
        return answer;
    }

    /** A consumer inspects its queue before it joins, and must find the known messages sorted and trimmed. */
    private boolean sortsOrTrims() {
        return session.policy().limitsLength() || session.policy().maxPriority() > 0;
    }

    /** Lets the queue give up the known messages that are due, so that a request does not see them. */
    private CompletionStage<Void> catchUp() {
        dispatcher.dispatchWaiting();
        if (!session.policy().readsAhead()) {
            return CompletableFuture.completedStage(null);
        }
        return session.policy().limitsLength()
                ? session.length().afterKnownMessages().thenCompose(isComplete -> afterKnownMessages())
                : afterKnownMessages();
    }

    private void inOrder(Supplier<CompletionStage<Void>> step) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletionStage<Void> _ = last.thenRunAsync(
                () -> {
                    if (!isClosed) {
                        session.call(step, done::complete);
                    }
                },
                session.executor());
        last = done;
    }

    private CompletionStage<QueueAnswer> answer(GroupMember member, QueueRequest request) {
        QueueDefinition queue = session.definition();
        if (queue == null) {
            return request instanceof QueueRequest.Declare declare
                    ? paused(() -> session.declare(declare.settings(), declare.binding()))
                            .thenCompose(done -> uncounted(Result.DONE))
                    : CompletableFuture.completedStage(QueueAnswer.NOT_FOUND);
        }
        return switch (request) {
            case QueueRequest.Inspect _ -> uncounted(dismissed.contains(member) ? Result.IN_USE : Result.DONE);
            case QueueRequest.Rebind rebind -> rebind(queue, rebind);
            case QueueRequest.Flush _ -> flush().thenCompose(over -> uncounted(Result.DONE));
            case QueueRequest.Purge _ -> paused(() -> count().thenCompose(waiting -> purge(queue, waiting)));
            case QueueRequest.Delete delete -> delete(queue, delete);
            case QueueRequest.Get _ ->
                afterKnownMessages().thenCompose(done -> get(member)); // consumers with room come first
            case QueueRequest.Count _, QueueRequest.Declare _ ->
                count().thenApply(waiting -> answerOf(Result.DONE, waiting.messages()));
        };
    }

    private CompletionStage<Void> flush() {
        CompletableFuture<Void> over =
                session.afterDeadLetters().toCompletableFuture().copy();
        Future<?> timer = session.executor().schedule(() -> over.complete(null), FLUSH_SECONDS, TimeUnit.SECONDS);
        return over.thenRun(() -> timer.cancel(false));
    }

    /** All messages that no member has. The session may take further ones while the unread ones are counted. */
    private CompletionStage<QueueCounter.Total> count() {
        int takenBefore = returned();
        boolean isFollowed = session.policy().limitsLength();
        return session.count()
                .thenApply(unread -> new QueueCounter.Total(
                        unread.messages() + (isFollowed ? returned() : takenBefore), unread.isComplete()));
    }

    /** With a lower bound of the waiting messages. */
    private CompletionStage<QueueAnswer> uncounted(Result result) {
        return CompletableFuture.completedStage(answerOf(result, session.unreadAtLeast() + returned()));
    }

    private QueueAnswer answerOf(Result result, long waiting) {
        return new QueueAnswer(
                result,
                new NamedQueues.Status(
                        Objects.requireNonNull(session.definition()),
                        dispatcher.consumers().size(),
                        waiting,
                        dispatcher.held()));
    }

    /** Messages that the session has taken, and no member has. */
    private int returned() {
        return Math.max(0, DeliveryReport.inflightCount(session.delivery()) - dispatcher.held() - session.dyingCount());
    }

    private boolean isFull(QueueDefinition queue) {
        return ownIn(queue.ways()) > session.loop.settings().maxSubscriptionsPerClient() || queue.isFull();
    }

    /** The exchanges limit the bindings between them, so only those of the queue itself can be too many. */
    private CompletionStage<QueueAnswer> rebind(QueueDefinition queue, QueueRequest.Rebind request) {
        List<Binding> ways = request.applyTo(queue.ways());
        if (ways == null || request.isEmpty()) {
            return uncounted(ways == null ? Result.CHANGED : Result.DONE);
        } else if (ownIn(ways) > ownIn(queue.ways()) && isFull(queue)) {
            return uncounted(Result.OVER_LIMIT);
        }
        List<Binding> leaving = request.removed().stream()
                .filter(each -> each.mattersToPublishers() && ways.stream().noneMatch(each::isSameAs))
                .toList();
        boolean isAwaited = request.added().stream()
                .anyMatch(each -> each.isOfQueue() && each.mattersToPublishers() && !each.isChanging());
        return leaving.isEmpty()
                ? follow(ways, isAwaited)
                : withdraw(queue.ways(), leaving)
                        .thenCompose(isDone -> isDone && !isClosed ? follow(ways, isAwaited) : QueueAnswer.again());
    }

    /**
     * A publisher that counts on a binding neither returns its message nor sends it to an alternate exchange. So the queue
     * follows the binding until all such messages are stored. Returns whether they are.
     */
    private CompletionStage<Boolean> withdraw(List<Binding> ways, List<Binding> leaving) {
        List<Binding> meanwhile = ways.stream()
                .map(each -> each.isOfQueue() && leaving.contains(each) ? each.changing(true) : each)
                .toList();
        CompletionStage<Void> stored = meanwhile.equals(ways)
                ? CompletableFuture.completedStage(null)
                : paused(() -> session.follow(meanwhile));
        return stored.thenCompose(done -> session.loop
                .ofQueues()
                .protocol()
                .awaitPublishers(Tenant.of(session.name.session()))
                .handleAsync(
                        (over, fault) -> {
                            if (fault != null) {
                                session.loop
                                        .delays()
                                        .accept(
                                                session.name,
                                                "a binding is not removed yet: " + GatewayException.plainText(fault));
                            }
                            return fault == null;
                        },
                        session.executor()));
    }

    /** @param isAwaited whether the answer waits until all gateways know the ways */
    private CompletionStage<QueueAnswer> follow(List<Binding> ways, boolean isAwaited) {
        return paused(() -> session.follow(ways))
                .thenCompose(stored -> isAwaited
                        ? session.loop.ports().routes().knownToAll()
                        : CompletableFuture.<Void>completedStage(null))
                .thenComposeAsync(known -> isClosed ? QueueAnswer.again() : uncounted(Result.DONE), session.executor());
    }

    private static long ownIn(List<Binding> ways) {
        return ways.stream().filter(Binding::isOfQueue).count();
    }

    /** A message that an old binding delivered meanwhile would come again for a new one. */
    private <T> CompletionStage<T> paused(Supplier<CompletionStage<T>> change) {
        dispatcher.pause();
        return change.get().thenApply(result -> {
            if (!isClosed) {
                dispatcher.proceed();
            }
            return result;
        });
    }

    private CompletionStage<QueueAnswer> purge(QueueDefinition queue, QueueCounter.Total waiting) {
        QueueAnswer answer = answerOf(Result.DONE, waiting.messages());
        dispatcher.dropWaiting();
        return session.skipAll(queue).thenApply(done -> answer);
    }

    private CompletionStage<QueueAnswer> delete(QueueDefinition queue, QueueRequest.Delete request) {
        if (request.only() != null && !request.only().equals(queue.settings())) {
            return CompletableFuture.completedStage(QueueAnswer.NOT_FOUND);
        }
        if (isInUse(request)) {
            return uncounted(Result.IN_USE);
        }
        boolean needsCount = request.only() == null || request.ifEmpty(); // no client asks for an automatic deletion
        return paused(() -> (needsCount ? count() : CompletableFuture.completedStage(new QueueCounter.Total(0, false)))
                .thenCompose(waiting -> deleteCounted(request, waiting)));
    }

    private boolean isInUse(QueueRequest.Delete request) {
        return request.ifUnused() && !dispatcher.consumers().isEmpty();
    }

    private CompletionStage<QueueAnswer> deleteCounted(QueueRequest.Delete request, QueueCounter.Total waiting) {
        if (isClosed) {
            return QueueAnswer.again();
        } else if (isInUse(request)) {
            return uncounted(Result.IN_USE);
        } else if (request.ifEmpty() && (waiting.messages() + returned() > 0 || !waiting.isComplete())) {
            return uncounted(Result.NOT_EMPTY);
        } else if (session.policy().deadLetters() != null && session.dyingCount() > 0) {
            return session.afterDeadLetters().thenCompose(stored -> deleteCounted(request, waiting));
        }
        QueueAnswer answer = answerOf(Result.DONE, waiting.messages());
        dispatcher.dropAll();
        return session.delete().thenApply(done -> {
            for (GroupMember consumer : dispatcher.consumers()) {
                dispatcher.leave(consumer, false);
                dismiss(consumer);
            }
            return answer;
        });
    }

    private CompletionStage<QueueAnswer> get(GroupMember member) {
        if (isClosed) {
            return QueueAnswer.again();
        } else if (dispatcher.held() >= GroupSession.MAX_IN_FLIGHT || !dispatcher.startAsking(member)) {
            return uncounted(Result.OVER_LIMIT);
        }
        StartPoint known = session.queues.recentPoint();
        return afterKnownMessages().thenCompose(done -> answerGet(dispatcher.stopAsking(member), known));
    }

    private CompletionStage<Void> afterKnownMessages() {
        CompletableFuture<Void> read = new CompletableFuture<>();
        session.delivery().afterKnownMessages(() -> PortCall.execute(session.executor(), () -> read.complete(null)));
        return read;
    }

    /** Services take the queue for drained after EMPTY or a count of 0, so a slow broker must cause neither. */
    private CompletionStage<QueueAnswer> answerGet(boolean isGiven, StartPoint known) {
        if (isClosed) {
            return QueueAnswer.again();
        }
        boolean isAllRead = session.hasPassed(known);
        if (!isGiven) {
            return isAllRead && returned() == 0 ? uncounted(Result.EMPTY) : QueueAnswer.again();
        } else if (isAllRead) {
            return CompletableFuture.completedStage(answerOf(Result.DONE, returned()));
        } else if (session.unreadAtLeast() > SHORT_BACKLOG) {
            return uncounted(Result.DONE);
        }
        return count().thenApply(
                        waiting -> answerOf(Result.DONE, Math.max(waiting.messages(), waiting.isComplete() ? 0 : 1)));
    }

    @Override
    public void eachSecond() {
        session.checkLease();
        expireIfUnused();
        forgetGaps();
    }

    @Override
    public boolean isAlwaysHeld() {
        QueueDefinition queue = session.definition();
        return queue != null && queue.settings().isAlwaysHeld();
    }

    private void noteUse() {
        boolean isUsed = !dispatcher.consumers().isEmpty();
        if (isUsed || wasUsed) {
            usedAtNanos = session.nanoTime();
        }
        wasUsed = isUsed;
    }

    /** The metadata expires a queue only after its last member, and members that make requests stay for a while. */
    private void expireIfUnused() {
        QueueDefinition queue = session.definition();
        if (queue == null || queue.settings().unusedMillis() == 0 || !last.isDone()) {
            return;
        }
        noteUse();
        long unusedMillis = TimeUnit.NANOSECONDS.toMillis(session.nanoTime() - usedAtNanos);
        if (unusedMillis >= queue.settings().unusedMillis()) {
            isExpiring = true;
            inOrder(() -> catchUp()
                    .thenCompose(done -> delete(queue, new QueueRequest.Delete(true, false, queue.settings())))
                    .thenRun(() -> isExpiring = false));
        }
    }

    /** Forgets the gaps that were passed a second ago too: another gateway may just have stored an earlier message. */
    private void forgetGaps() {
        List<QueueDefinition.Span> passed = last.isDone() ? session.passedHistory() : List.of();
        List<QueueDefinition.Span> certain =
                passed.stream().filter(passedBefore::contains).toList();
        passedBefore = passed;
        if (!certain.isEmpty()) {
            inOrder(() -> paused(() -> session.forget(certain)));
        }
    }

    @Override
    public void close() {
        isClosed = true;
        dispatch.close();
        dispatcher.waiting.stream()
                .filter(each -> each.isNew() && !each.message.isRedelivered())
                .forEach(each -> session.leaveUnseen(each.message));
        List.copyOf(latest.values()).forEach(asked -> asked.answer.complete(QueueAnswer.AGAIN));
    }
}
