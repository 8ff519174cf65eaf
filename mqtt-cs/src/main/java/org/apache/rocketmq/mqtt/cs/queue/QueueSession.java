// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.backlog.QueueBacklog;
import org.apache.rocketmq.mqtt.common.internal.backlog.Unread;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.apache.rocketmq.mqtt.common.internal.queue.BindingPeriod;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition.Gap;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition.Span;
import org.apache.rocketmq.mqtt.common.internal.queue.QueuePolicy;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueSettings;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.deliver.DeliveryReport;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.deliver.QueueSubscription;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Absence;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Receiver;
import org.apache.rocketmq.mqtt.cs.deliver.position.StartPoints;
import org.apache.rocketmq.mqtt.cs.group.Death;
import org.apache.rocketmq.mqtt.cs.group.GroupName;
import org.apache.rocketmq.mqtt.cs.group.GroupServices;
import org.apache.rocketmq.mqtt.cs.group.GroupSession;
import org.jspecify.annotations.Nullable;

/**
 * The session of a named queue: it reads the light queues of all bindings, and stores the {@link QueueDefinition}. One
 * change runs at a time, while the session is not writable. Event loop only, and stages complete there.
 */
final class QueueSession extends GroupSession {

    private static final Qos QOS = Qos.AT_LEAST_ONCE;

    /** A count is not used for longer, since its messages may expire. */
    private static final long COUNT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Stored queues may still have such pseudo filters, which mean nothing. */
    private static final String OBSOLETE_FILTER = QueueDefinition.IN_USE + "-until/";

    /** Completes when the messages that were in flight wait for members again. */
    final CompletableFuture<Void> resumed = new CompletableFuture<>();

    private final Map<TopicFilter, QueueSubscription> subscriptions = new HashMap<>();

    private final QueueName directQueue;
    private @Nullable QueueSubscription direct;

    /** Null while the queue is not declared. */
    private @Nullable QueueContent content;

    /** Null if the last holder has recorded all that it delivered. */
    private @Nullable PossibleRepeats repeats;

    // Null until the session is claimed.
    private @Nullable InflightNotes notes;
    private @Nullable DyingMessages dying;

    /** The messages that the last holder has only read ahead, until they are read again. */
    private Set<Delivery.Source> unseen = new HashSet<>(0);

    private Predicate<String> needsMessageOf = broker -> true;
    private boolean holdsBrokerBack;
    private Runnable onGrowth = () -> {};
    private @Nullable QueueLength length;

    /** How many messages the session has taken for the first time. */
    private long taken;

    /** By the last count, it will take at least so many in all. */
    private long countedUpTo;

    private long countedAtNanos;

    QueueSession(GroupName name, GroupServices loop, GroupSession.Listener listener) {
        super(name, loop, listener, ClaimRequest.LONGEST);
        this.directQueue = queues.peerQueueOf(name.session());
    }

    @Override
    protected Receiver receiver() {
        return Receiver.ofNamedQueue(name.session(), MAX_IN_FLIGHT);
    }

    @Override
    protected void startReading(SessionState stored) {
        notes = new InflightNotes(writer(), stored);
        dying = new DyingMessages(this, notes);
        unseen = notes.takeUnseen(stored.inflight());
        QueueDefinition definition = QueueDefinition.of(stored);
        if (definition == null) {
            ready(List.of());
            resumed.complete(null);
            return;
        }
        writer().add(pseudoFilter(QueueDefinition.IN_USE, true));
        call(
                () -> Stages.all(definition.filters().stream()
                                .map(this::addRoute)
                                .toList())
                        .thenCompose(added -> queues.currentPoint(loop.host().nanos())),
                now -> {
                    findRepeats(stored, now);
                    writer().flush(() -> resume(stored, definition));
                });
    }

    private void findRepeats(SessionState stored, StartPoint now) {
        if (stored.subscriptions().containsKey(QueueDefinition.IN_USE)) {
            repeats = new PossibleRepeats(
                    now, this, () -> queues.currentPoint(loop.host().nanos()));
        }
        stored.subscriptions().keySet().stream()
                .filter(each -> each.value().startsWith(OBSOLETE_FILTER))
                .forEach(this::remove);
    }

    private CompletionStage<Void> addRoute(TopicFilter filter) {
        return loop.ports().routes().add(filter).thenRunAsync(() -> keepRoute(filter), executor());
    }

    private void resume(SessionState stored, QueueDefinition definition) {
        for (TopicFilter filter : definition.filters()) {
            read(filter, stored.positions().getOrDefault(queues.queueOf(filter), queues.recentPoint()));
        }
        direct = read(directQueue, stored.positions().getOrDefault(directQueue, queues.recentPoint()));
        use(definition);
        delivery().skipSent(stored);
        delivery().countExpired(stored, expired -> {}); // a group has no events
        delivery().resume(stored.inflight(), () -> resumed.complete(null));
        stored.inflight().stream()
                .filter(Delivery::released)
                .forEach(each -> dying().resume(each, policy().deadLetters()));
        ready(stored.inflight());
    }

    @Override
    protected boolean makeDeadLetter(GroupMessage message, Death death) {
        if (!isOpen() || !isOfThisSession(message)) {
            return true; // it is deleted, or the next holder has it
        }
        QueuePolicy.Target target = policy().deadLetters();
        boolean isDropped = switch (death) {
            case REJECTED, DELIVERY_LIMIT -> false;
            case MAXLEN -> target == null;
            case EXPIRED ->
                target == null
                        || loop.delivery()
                                .limits()
                                .isTooOld(message.head().topic(), message.storedAtMillis(), loop.host());
        };
        if (!isDropped) {
            dying().add(message, death, target);
        }
        return !isDropped;
    }

    @Override
    public int dyingCount() {
        return dying == null ? 0 : dying.size();
    }

    /** Completes when the dead-letter exchange has the messages that were given up so far, unless the session ends before. */
    CompletionStage<Void> afterDeadLetters() {
        return policy().deadLetters() == null ? CompletableFuture.completedStage(null) : dying().stored();
    }

    private DyingMessages dying() {
        return Objects.requireNonNull(dying);
    }

    private InflightNotes notes() {
        return Objects.requireNonNull(notes);
    }

    @Override
    protected void finished(GroupMessage message) {
        if (isOpen() && isOfThisSession(message)) {
            notes().remove(message.packetId());
            delivery().pubComp(message.packetId());
        }
    }

    /** Stores how often consumers have returned a message. */
    void returned(GroupMessage message) {
        if (isOpen() && isOfThisSession(message)) {
            notes().returned(message);
        }
    }

    /** Tells the next holder that a message in flight was only read ahead. */
    void leaveUnseen(GroupMessage message) {
        if (isOpen() && policy().readsAhead() && isOfThisSession(message)) {
            notes().unseen(message);
        }
    }

    /**
     * @param needed whether the next message of a broker is needed
     * @param onGrowth called when the {@link #length} has grown
     */
    void readAheadFor(Predicate<String> needed, Runnable onGrowth) {
        this.needsMessageOf = needed;
        this.onGrowth = onGrowth;
    }

    @Override
    public boolean takesFrom(String broker) {
        boolean takes = !policy().readsAhead() || needsMessageOf.test(broker);
        holdsBrokerBack |= !takes;
        return takes;
    }

    @Override
    public void setWritable(boolean now) {
        super.setWritable(now);
        if (now && holdsBrokerBack && isOpen()) {
            holdsBrokerBack = false;
            delivery().brokersChanged();
        }
    }

    @Override
    public boolean takesExpired() {
        return policy().readsAhead();
    }

    /** For a queue with a maximum length. It begins to count with the first call. */
    QueueLength length() {
        if (length == null) {
            length = new QueueLength(this, Objects.requireNonNull(content), onGrowth);
            length.start();
        }
        return length;
    }

    private void closeLength() {
        if (length != null) {
            length.close();
            length = null;
        }
    }

    private void read(TopicFilter filter, StartPoint from) {
        QueueSubscription subscription = read(queues.queueOf(filter), from);
        subscription.grant(new Subscription(filter, QOS));
        subscriptions.put(filter, subscription);
    }

    private QueueSubscription read(QueueName queue, StartPoint from) {
        return delivery()
                .resume(
                        queue,
                        from,
                        new Absence(loop.host(), queues, this),
                        QOS); // never ended, so no message is missed
    }

    private void use(@Nullable QueueDefinition definition) {
        closeLength();
        countedUpTo = 0;
        Map<TopicFilter, StartPoint> starts = new HashMap<>();
        subscriptions.forEach((filter, subscription) -> starts.put(filter, subscription.start()));
        content = definition == null ? null : new QueueContent(definition, starts, directQueue);
    }

    @Nullable
    QueueDefinition definition() {
        return content == null ? null : content.definition();
    }

    QueuePolicy policy() {
        return content == null
                ? QueuePolicy.NONE
                : content.definition().settings().policy();
    }

    @Override
    public boolean includes(OutgoingMessage outgoing) {
        return content != null && content.includes(outgoing);
    }

    @Override
    public void send(OutgoingMessage outgoing) {
        Delivery.Queued source = (Delivery.Queued) outgoing.source();
        if (content == null || !content.includes(outgoing)) {
            if (DeadLetterTrail.hasLeft(outgoing.message(), directQueue)) {
                loop.delivery().meters().deadLetterCycles.increment();
            }
            delivery().pubComp(outgoing.packetId());
            return;
        }
        taken += outgoing.isRepeated() ? 0 : 1;
        if (length != null && !outgoing.isRepeated()) {
            length.taken(source, outgoing.message().payload().size());
        }
        boolean isRedelivered =
                (outgoing.isRepeated() && !unseen.remove(source)) || (repeats != null && repeats.includes(source));
        int returns = outgoing.isRepeated() ? notes().returnsOf(outgoing.packetId(), source) : 0;
        passToMembers(outgoing, content.expiryOf(outgoing), isRedelivered, returns);
    }

    /** Without a lease, another gateway may deliver the same messages, and neither would mark them as redelivered. */
    @Override
    public boolean isWritable() {
        return super.isWritable() && loop.ports().nodes().isLeaseSure();
    }

    /** No event tells that the lease is sure again. */
    void checkLease() {
        if (isOpen()) {
            delivery().writabilityChanged();
        }
    }

    /** Whether the session has taken all known messages before a point. */
    boolean hasPassed(StartPoint point) {
        return (direct == null || direct.hasPassed(point))
                && subscriptions.values().stream().allMatch(each -> each.hasPassed(point));
    }

    @Override
    protected Unread unread() {
        QueueDefinition queue = definition();
        long now = loop.host().millis();
        return queue == null
                ? Unread.of(Count.ZERO)
                : DeliveryReport.unread(delivery(), new QueueBacklog(queue, now)::narrow);
    }

    /** A lower bound of the messages that the session has not taken yet, without reading them. */
    long unreadAtLeast() {
        if (policy().limitsLength() && isOpen()) {
            return length().messages();
        }
        return nanoTime() - countedAtNanos < COUNT_NANOS ? Math.max(0, countedUpTo - taken) : 0;
    }

    /** The messages that the session has not taken yet. */
    CompletionStage<QueueCounter.Total> count() {
        if (!policy().limitsLength()) {
            long takenBefore = taken;
            return new QueueCounter(this, Objects.requireNonNull(content))
                    .count()
                    .thenApply(total -> {
                        countedUpTo = takenBefore + total.messages();
                        countedAtNanos = nanoTime();
                        return total;
                    });
        }
        QueueLength unread = length();
        return unread.afterKnownMessages()
                .thenApply(isComplete -> new QueueCounter.Total(unread.messages(), isComplete));
    }

    /** Publishers take the route of a new queue for the queue, so it is stored before they see the route. */
    CompletionStage<Void> declare(QueueSettings settings, TopicFilter filter) {
        return whileReading(queues.startPointBeforeRoute(filter))
                .thenCompose(from -> store(new QueueDefinition(settings, List.of(filter), List.of()), from))
                .thenCompose(stored -> whileReading(addRoute(filter).thenCompose(added -> queues.routeAdded(filter))));
    }

    /** Follows other bindings from the present end of the logs on. */
    CompletionStage<Void> follow(List<Binding> ways) {
        QueueDefinition before = Objects.requireNonNull(definition());
        List<TopicFilter> added = before.filtersOf(ways).stream()
                .filter(filter -> !subscriptions.containsKey(filter))
                .toList();
        return Stages.all(added.stream()
                        .map(filter -> addRoute(filter).thenCompose(done -> queues.routeAdded(filter)))
                        .toList())
                .thenComposeAsync(done -> now((added.isEmpty() ? before.filters() : added).get(0)), executor())
                .thenCompose(now -> store(before.following(ways, now), now));
    }

    /** A start point may lie before a message that this gateway is storing, and so before confirmed ones of others. */
    private CompletionStage<StartPoint> now(TopicFilter filter) {
        return whileReading(queues.startPoint(filter))
                .thenApply(point -> StartPoints.later(point, queues.recentPoint()));
    }

    private <T> CompletionStage<T> whileReading(CompletionStage<T> stage) {
        return stage.thenApplyAsync(
                result -> {
                    if (!isOpen()) {
                        throw new GatewayException(Category.RETRY, "the queue's session has ended");
                    }
                    return result;
                },
                executor());
    }

    /**
     * @param next null to delete the queue
     * @param now where new filters begin
     */
    private CompletionStage<Void> store(@Nullable QueueDefinition next, StartPoint now) {
        replace(subscriptionsOf(definition()), subscriptionsOf(next), now);
        if (content == null) {
            restartDirect(now);
        }
        return writer().flush().thenRun(() -> use(next));
    }

    private void replace(Collection<TopicFilter> before, Collection<TopicFilter> after, StartPoint now) {
        before.stream().filter(each -> !after.contains(each)).forEach(this::remove);
        after.stream().filter(each -> !before.contains(each)).forEach(each -> add(each, now));
    }

    private static Set<TopicFilter> subscriptionsOf(@Nullable QueueDefinition definition) {
        Set<TopicFilter> all = new HashSet<>();
        if (definition != null) {
            all.addAll(definition.filters());
            all.addAll(definition.pseudoFilters());
            all.add(QueueDefinition.IN_USE);
        }
        return all;
    }

    private void add(TopicFilter filter, StartPoint from) {
        if (QueueDefinition.isPseudoFilter(filter)) {
            writer().add(pseudoFilter(filter, true));
        } else {
            writer().add(new SessionChange.Subscribed(filter, QOS, queues.queueOf(filter), from));
            read(filter, from);
        }
    }

    private void remove(TopicFilter filter) {
        unsubscribe(filter);
        removeRouteForGood(filter); // publishers take a route for a queue
    }

    private void unsubscribe(TopicFilter filter) {
        QueueSubscription subscription = subscriptions.remove(filter);
        if (subscription != null) {
            delivery().unsubscribe(subscription);
        }
        writer().add(unsubscribed(filter));
    }

    private void restartDirect(StartPoint from) {
        if (direct != null) {
            delivery().unsubscribe(direct);
        }
        // No binding has this filter, so only the position ends.
        writer().add(new SessionChange.Unsubscribed(new TopicFilter(name.toString()), directQueue));
        writer().queueStarted(directQueue, from);
        direct = read(directQueue, from);
    }

    /** Moves all positions to the present. */
    CompletionStage<Void> skipAll(QueueDefinition definition) {
        return now(definition.filters().get(0)).thenCompose(now -> {
            new LinkedHashMap<>(subscriptions).forEach((filter, subscription) -> {
                StartPoint from = notBefore(subscription, now);
                unsubscribe(filter);
                add(filter, from);
            });
            restartDirect(notBefore(Objects.requireNonNull(direct), now));
            return store(definition.without(definition.history()), now);
        });
    }

    /** The point is old for a broker that did not answer. */
    private static StartPoint notBefore(QueueSubscription subscription, StartPoint point) {
        return StartPoints.later(point, subscription.position().next());
    }

    CompletionStage<Void> delete() {
        DeliveryReport.inflight(delivery()).forEach(unread -> delivery().pubComp(unread.packetId()));
        dying().clear();
        notes().clear();
        repeats = null;
        return store(null, StartPoint.EARLIEST);
    }

    /** The gaps and former bindings before whose end no known message waits. */
    List<Span> passedHistory() {
        return content == null
                ? List.of()
                : content.definition().history().stream().filter(this::isPassed).toList();
    }

    private boolean isPassed(Span span) {
        if (span instanceof Gap gap) {
            QueueSubscription subscription = subscriptions.get(gap.filter());
            return subscription != null && subscription.hasPassed(Objects.requireNonNullElse(gap.until(), gap.from()));
        }
        return span instanceof BindingPeriod period && period.until() != null && hasPassed(period.until());
    }

    CompletionStage<Void> forget(List<Span> passed) {
        return store(Objects.requireNonNull(definition()).without(passed), StartPoint.EARLIEST);
    }

    /** The metadata finds the time in the pseudo filters. */
    @Override
    protected long lastMemberLeft(boolean isAbandoned) {
        return ClaimRequest.LONGEST;
    }

    @Override
    protected void stopReading() {
        closeLength();
        dying().close();

        if (content != null && (repeats == null || repeats.areOver(this::hasPassed))) {
            writer().add(unsubscribed(QueueDefinition.IN_USE));
        }
    }
}
