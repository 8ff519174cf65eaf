// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.RequestQueue;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.format.DispatchKeys;
import org.apache.rocketmq.mqtt.ds.format.InnerBatches;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.send.ReferenceStore;
import org.apache.rocketmq.mqtt.ds.send.ReferenceStore.Form;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers the messages of one batch that light queues lack, and adds them in their order, in {@link DispatchStep}s. One
 * batch is added at a time, with one step under way for each broker.
 *
 * <p>A message is read <em>again</em> if an earlier reader, or an attempt without an answer, may have added it.
 * {@link EarlierDispatches} then searches for its entry first. A <em>repeat</em> is something else: a second send of
 * the service's SDK, which {@link RepeatedSends} recognizes.
 *
 * <p>Lives as long as its {@link MergingReader} reads on without a jump. The reader owns the open batch; the steps
 * share only thread-safe state.
 */
final class QueueDispatcher implements QueueHandler {

    private static final Logger LOG = LoggerFactory.getLogger(QueueDispatcher.class);

    /**
     * Subscribers count the maximum age of a message from its entry. If the entry comes so much later than the message,
     * it is a copy that has the true expiry.
     */
    private static final long LATE_MILLIS = 2_000;

    private final LightQueueDispatcher store;
    private final Broker broker;
    private final ShardAssignment assignment;
    private final Router router;
    private final EarlierDispatches earlier;

    /**
     * Steps for several brokers can fail together, and each then searches for its entry. One search runs at a time,
     * because {@link #earlier} is not thread-safe.
     */
    private final RequestQueue searches = new RequestQueue(1);

    private final WaitingCopies waiting = new WaitingCopies();

    /** Null until a message of the present batch needs an entry. */
    private @Nullable OpenBatch batch;
    /**
     * The batch that has ended last, without its messages. The next batch waits for it.
     */
    private @Nullable OpenBatch last;

    /** See {@link Dispatch#blocks}. The map is replaced, and not changed. */
    private Map<Integer, Long> blocks = Map.of();

    /** See {@link ReferenceStore.Step#run}. */
    private volatile long run;

    /** Counts the skipped duplicates whose first send is still being dispatched; checkpoints advance only at 0. */
    private final AtomicInteger unsafeRepeats = new AtomicInteger();

    /** When the broker has stored the first message of this reader; 0 before it. */
    private volatile long firstStoredAtMillis;

    /**
     * The store time of the last retained message. It never decreases, although the times of a broker can: DLedger
     * takes them outside the lock of its log. The metadata would then keep the earlier of two messages. See
     * {@code QueueDispatcherTest#retainsInTheOrderOfTheLogIfItsTimesGoBack}.
     */
    private long retainedAtMillis;

    /**
     * Which handlers would search for the key of the message that {@link #handle} is passing to {@link #add}.
     */
    private Dispatch.Finder finder = Dispatch.Finder.ROUTED;

    /** The same for both handlers of the message that {@link #handle} is passing on. */
    private QueueDirectory queues;

    /** Decides what a message needs, and {@linkplain #add adds} it for the light queues that lack it. */
    interface Router extends BackendMessageHandler {
        CompletionStage<Void> handle(MessageExt stored, boolean again, QueueDispatcher queue);
    }

    QueueDispatcher(LightQueueDispatcher store, Broker broker, ShardAssignment assignment, Router router) {
        this.store = store;
        this.broker = broker;
        this.assignment = assignment;
        this.router = router;
        this.earlier = new EarlierDispatches(broker, store.references());
        this.run = store.newRun();
        this.queues = store.queues();
    }

    Broker broker() {
        return broker;
    }

    QueueDirectory queues() {
        return queues;
    }

    ShardAssignment assignment() {
        return assignment;
    }

    @Override
    public CompletionStage<Void> handle(MessageExt stored, boolean again) {
        return handle(List.of(router), stored, again);
    }

    @Override
    public CompletionStage<Void> handle(List<BackendMessageHandler> handlers, MessageExt stored, boolean again) {
        if (firstStoredAtMillis == 0) {
            firstStoredAtMillis = stored.getStoreTimestamp();
        }
        long block = Dispatch.blockOf(stored.getQueueOffset());
        if (blocks.getOrDefault(stored.getQueueId(), -1L) != block) {
            blocks = new HashMap<>(blocks);
            blocks.put(stored.getQueueId(), block);
        }
        queues = store.queues();
        CompletionStage<Void> handled = CompletableFuture.completedStage(null);
        for (BackendMessageHandler each : handlers) {
            // After a crash, one of the two handlers may go on alone. It finds an entry only by the key of a message
            // that it handles itself, so an entry may span both handlers only if both search for its key
            // (QueueDispatcherTest#aHandlerThatGoesOnAloneFindsTheEntriesOfBoth).
            finder = each.name().equals(DispatchKeys.ROUTED)
                    ? Dispatch.Finder.ROUTED
                    : handlers.size() > 1 ? Dispatch.Finder.BOTH : Dispatch.Finder.DIRECT;
            handled = handled.thenCombine(((Router) each).handle(stored, again, this), (one, other) -> null);
        }
        Message unrouted = batch == null || batch.retained == null ? null : batch.retained.ifUnrouted(stored);
        // A message to be retained is older than the first subscription of its topic, so the handler for subscribers
        // skips it. But the subscriber can read the retained messages before this message is among them, and would then
        // get it in neither way. So it is routed after it is retained
        // (QueueDispatcherTest#theFirstSubscriberGetsOnlyThoseEarlierMessagesThatAreRetainedAfterIt).
        if (unrouted != null && handlers.stream().noneMatch(each -> each.name().equals(DispatchKeys.ROUTED))) {
            finder = Dispatch.Finder.ROUTED;
            handled = handled.thenCombine(
                    add(DispatchKeys.ROUTED, stored, unrouted, Set.of(), again), (one, other) -> null);
        }
        Set<QueueName> named = MessageCodec.queueOffsets(stored).keySet();
        // The service has named light queues itself, so the message is in no feed, and other gateways learn of it only
        // from this reader. If the checkpoint passed the message and this gateway then ended, no reader would tell them
        // (QueueDispatcherTest#staysBeforeAMessageThatNamesItsQueuesUntilOtherGatewaysKnowOfIt).
        return named.isEmpty()
                ? handled
                : handled.thenCombine(store.references().whenKnownToPeers(named), (done, known) -> null);
    }

    /** Retains a message that asks for it, before it is added to any queue. */
    CompletionStage<Void> retain(RetainedMessageWriter writer, MessageExt stored) {
        Message message = writer.toRetain(stored);
        if (message == null) {
            return CompletableFuture.completedStage(null);
        }
        OpenBatch open = openBatch();
        open.retained = open.retained == null ? new RetainedBatch(writer, broker) : open.retained;
        retainedAtMillis = Math.max(retainedAtMillis, stored.getStoreTimestamp());
        open.retained.add(stored, message, retainedAtMillis);
        open.awaited.complete(null);
        return open.done;
    }

    private OpenBatch openBatch() {
        batch = batch == null ? new OpenBatch(last, broker.host().nanos()) : batch;
        return batch;
    }

    /**
     * Lets the search of {@link EarlierDispatches} cover the key that another handler has for a message. A reference
     * with that key may have added later messages, which this handler would otherwise add twice.
     */
    void searchFor(String handler, MessageExt stored) {
        Message message = MessageCodec.decode(stored);
        if (message != null) {
            CompletionStage<Void> unusedSinceLaterOnesFailToo = add(handler, stored, message, Set.of(), true);
        }
    }

    /**
     * Completes when the queues have the message; fails if the assignment ends before.
     *
     * @param queues may be empty. The message may still be the first of a reference that was stored before
     */
    CompletionStage<Void> add(
            String handler, MessageExt stored, Message message, Set<QueueName> queues, boolean again) {
        RetainedBatch retained =
                batch == null || batch.retained == null || !batch.retained.has(stored) ? null : batch.retained;
        // A message that is read again stays in the batch even if no queue needs it now. The last reader may have
        // stored a reference with its key, which also has later messages
        // (QueueDispatcherTest#findsAReferenceWhoseFirstMessageNoQueueNeedsNow).
        if (queues.isEmpty() && !again && retained == null) {
            return CompletableFuture.completedStage(null);
        }
        long position = broker.positionOf(stored.getCommitLogOffset());
        boolean isLate = isLate(stored, message);
        Dispatch dispatch = new Dispatch(
                stored,
                position,
                blocks,
                key(handler, position, stored),
                finder,
                isLate ? store.limits().forCopy(message, stored.getStoreTimestamp()) : message,
                isLate,
                queues,
                again,
                again,
                new CompletableFuture<>());
        RepeatedSends.Handled original =
                RepeatedSends.concern(dispatch) ? store.repeats.add(handler, broker, dispatch) : null;
        // A repeat is not delivered. If it were retained, it could replace a newer message of its topic
        // (QueueDispatcherTest#doesNotRetainARepeatThatItRemembers).
        if (retained != null && original != null) {
            retained.remove(stored);
        } else if (retained != null) {
            retained.onDispatch(dispatch, handler.equals(DispatchKeys.ROUTED));
        }
        if (original != null && original.broker().equals(broker)) {
            // The repeat is done when its first send is. If that fails, this reader reads both again.
            return add(handler, stored, message, Set.of(), again).thenCombine(original.done(), (passed, added) -> null);
        } else if (original != null) {
            // The SDK has repeated its send at this broker, because the broker of the first send did not answer. That
            // broker may be down, so later messages do not wait for the first send. If the first send fails, the repeat
            // is added after all. Until then the checkpoint stays before the repeat, or a crash would lose both
            // (QueueDispatcherTest#keepsARepeatUntilItsFirstSendAtAnotherBrokerIsAdded).
            unsafeRepeats.incrementAndGet();
            CompletionStage<Void> _ = original.done()
                    .exceptionallyCompose(fault -> copy(dispatch))
                    .thenRun(unsafeRepeats::decrementAndGet);
            return add(handler, stored, message, Set.of(), again);
        }

        boolean mayOffer = mayOffer(dispatch);
        openBatch().add(dispatch, run, mayOffer, store.references());
        return dispatch.done();
    }

    /**
     * Whether subscribers may get a message before its entry is stored. An offer cannot be taken back, so there is none
     * in four cases.
     *
     * <p>The last gateway may have added the message, and subscribers may have it already. See
     * {@code QueueDispatcherTest#offersNoMessageThatTheLastGatewayMayHaveAdded}.
     *
     * <p>The next gateway may add the message, and subscribers would get it again. See
     * {@code QueueDispatcherTest#offersNoMessageThatTheNextGatewayWillAdd}.
     *
     * <p>The message would overtake a copy that waits for a light queue. See
     * {@code QueueDispatcherTest#noMessageOvertakesACopyOfItsTopicThatWaitsForALightQueue_MQTT_4_6_0_5}.
     *
     * <p>The index may still show that the message is a repeat. See
     * {@code QueueDispatcherTest#offersNoMessageThatMayRepeatOneOfTheLastGateway}.
     */
    private boolean mayOffer(Dispatch message) {
        return !message.again() && assignment.isActive() && waiting.areStored() && !mayRepeatUnseenMessage(message);
    }

    /**
     * A service sends a message, the last gateway adds it and ends, and the SDK repeats the send. This reader has not
     * seen the first send, so only the index of the broker knows it. That can happen until the time for which an SDK
     * repeats has passed since the first message of this reader. See
     * {@code QueueDispatcherTest#recognizesARepeatOfAMessageThatTheLastGatewayHasRead}.
     */
    private boolean mayRepeatUnseenMessage(Dispatch message) {
        return RepeatedSends.concern(message)
                && message.stored().getStoreTimestamp() - firstStoredAtMillis <= RepeatedSends.WINDOW_MILLIS
                && store.references().showsLogOffsets(broker, message.stored().getTopic());
    }

    private CompletionStage<List<Dispatch>> withoutRepeats(List<Dispatch> messages) {
        if (messages.stream().noneMatch(this::mayRepeatUnseenMessage)) {
            return CompletableFuture.completedStage(messages);
        }
        List<CompletableFuture<Boolean>> areRepeats = messages.stream()
                .map(each -> mayRepeatUnseenMessage(each)
                        ? store.untilDone(
                                        each.message(),
                                        assignment,
                                        () -> store.repeats.isInIndex(broker, each.stored()))
                                .toCompletableFuture()
                        : CompletableFuture.completedFuture(false))
                .toList();
        return Stages.all(areRepeats)
                .thenApply(asked -> IntStream.range(0, messages.size())
                        .filter(i -> !areRepeats.get(i).join())
                        .mapToObj(messages::get)
                        .toList());
    }

    /** Whether the message has a maximum age, of which an entry would hide too much. */
    private boolean isLate(MessageExt stored, Message message) {
        return store.limits().maxAge().find(message.topic()) != null
                && broker.host().millis() - stored.getStoreTimestamp() > LATE_MILLIS;
    }

    /** Names the original message and the handler, but not the queues: they may differ when it is repeated. */
    private String key(String handler, long position, MessageExt stored) {
        if (!store.references().showsLogOffsets(broker, stored.getTopic())) {
            // In a compaction topic or tiered storage, messages of different queues can show the same position. A
            // search by it would take one message for the other
            // (QueueDispatcherTest#copiesEachMessageOnceIfPullsShowOtherLogOffsets).
            return DispatchKeys.byOffset(handler, stored, broker.name());
        }
        String part = InnerBatches.isPart(stored) ? "." + stored.getQueueOffset() : "";
        return DispatchKeys.byPosition(handler, position, part, broker.name());
    }

    /** Retained messages are added slowly, and other writers of their topics wait until the batch is done. */
    @Override
    public int mostAhead() {
        return batch != null && batch.retained != null ? BatchLimit.FEWEST : BatchLimit.MOST;
    }

    @Override
    public boolean mayGather(Runnable onHurry) {
        if (batch == null || batch.awaited.isDone()) {
            return false;
        }
        var _ = batch.awaited.thenRun(onHurry);
        return true;
    }

    @Override
    public void endOfBatch() {
        OpenBatch ended = batch;
        if (ended == null) {
            return;
        }
        batch = null;
        last = ended;
        List<Dispatch> all = List.copyOf(ended.messages);
        ended.messages.clear();
        RetainedBatch retained = ended.retained;
        ended.retained = null;
        ended.end()
                .exceptionallyCompose(this::unlessSkipped)
                .thenCompose(before -> retained == null
                        ? needed(all).thenCompose(this::withoutRepeats)
                        : retainNew(retained, all).thenCompose(this::needed))
                .thenCompose(needed -> retained == null
                        ? addAll(needed)
                        : retained.inTurns(needed, () -> run = store.newRun(), this::addAll))
                .thenRun(() -> earlier.pass(all))
                .whenComplete((done, fault) -> {
                    if (retained != null) {
                        retained.finish();
                    }
                    Stages.complete(ended.done, fault);
                    all.forEach(each -> Stages.complete(each.done(), fault));
                });
    }

    /**
     * A repeat is not delivered, so it must not be retained either. See
     * {@code QueueDispatcherTest#doesNotRetainARepeatThatOnlyTheIndexKnows}.
     */
    private CompletionStage<List<Dispatch>> retainNew(RetainedBatch retained, List<Dispatch> all) {
        return withoutRepeats(all).thenCompose(fresh -> {
            if (fresh.size() < all.size()) {
                all.stream().filter(each -> !fresh.contains(each)).forEach(each -> retained.remove(each.stored()));
            }
            return needed(fresh)
                    .thenAccept(retained::willDeliver)
                    .thenCompose(searched -> retained.retain(fresh, assignment, store::routedTo));
        });
    }

    private CompletionStage<Void> addAll(List<Dispatch> messages) {
        return Stages.all(DispatchStep.plan(messages, broker, store.references()).stream()
                .map(ofOneBroker -> Stages.inTurn(ofOneBroker, this::run))
                .toList());
    }

    /**
     * Whether the checkpoints may move behind the batches that are done. They stay before a copy that waits for a light
     * queue ({@code QueueDispatcherTest#letsOtherTopicsPassAMessageForWhichTheBrokerHasNoLightQueue}), and before a
     * repeat whose first send may still fail.
     *
     * <p>While messages are read again, a batch can end within a reference of the last reader. With a checkpoint there,
     * the next reader would not see the first message of that reference, would not find its key, and would add the rest
     * twice. See {@code QueueDispatcherTest#neitherLosesNorRepeatsNorReordersAMessageInManyCrashes}.
     */
    @Override
    public boolean canResume(boolean again) {
        return waiting.areStored() && unsafeRepeats.get() == 0 && (!again || earlier.isSettled());
    }

    /**
     * Returns the messages that light queues still lack, after a search for those that are read again. The last reader
     * may have ended before it told the other gateways of an entry. The search announces it, and later messages wait
     * for that. See {@code QueueDispatcherTest#storesTheNextCopyWhenOtherGatewaysKnowOfAReferenceThatItHasFound}.
     *
     * <p>A new run begins, because subscribers may not know the entries that are found. They must read their queues
     * before they get a later message from memory. See
     * {@code QueueDispatcherTest#beginsANewRunAfterAMessageWhosePositionMayBeUnannounced}.
     */
    private CompletionStage<List<Dispatch>> needed(List<Dispatch> messages) {
        if (messages.stream().noneMatch(Dispatch::again)) {
            return CompletableFuture.completedStage(messages);
        }
        run = store.newRun();
        return searches.run(() -> store.untilDone(messages.get(0).message(), assignment, () -> earlier.check(messages)))
                .thenCompose(checked -> whenKnownToPeers(messages)
                        .thenApply(known -> checked.stream()
                                .filter(each -> !each.queues().isEmpty())
                                .toList()));
    }

    private CompletionStage<Void> run(DispatchStep step) {
        List<Dispatch> messages = step.messages();
        return needsRetries(step) ? copyAll(messages) : attempt(step).thenCompose(stored -> whenKnownToPeers(messages));
    }

    /**
     * Whether the messages need {@link #copy}, which searches, divides long lists of queues, and waits at a quota. A
     * plain attempt at the quota would hold up all topics until it is refused. See
     * {@code QueueDispatcherTest#makesNoPlainAttemptForACopyAtTheQuotaOfLightQueues}.
     *
     * <p>A step would also overtake a copy of the same topic that waits. See
     * {@code QueueDispatcherTest#noMessageOvertakesACopyOfItsTopicThatWaitsForALightQueue_MQTT_4_6_0_5}.
     */
    private boolean needsRetries(DispatchStep step) {
        return (step.form() == Form.COPY && broker.hasReachedQuota())
                || step.messages().stream()
                        .anyMatch(each -> each.again()
                                || (!each.isChanged() && isLate(each.stored(), each.message()))
                                || !ReferenceStore.canName(each.queues())
                                || waiting.lastOf(each.message().topic()) != null);
    }

    /**
     * Two messages go to different light queues of a subscriber at another gateway. If the second were stored before
     * that gateway knows of the first, the subscriber could read the second from its queue and get it first. See
     * {@code QueueDispatcherTest#storesTheNextCopyWhenOtherGatewaysKnowOfTheLast}.
     */
    private CompletionStage<Void> whenKnownToPeers(List<Dispatch> messages) {
        return store.references()
                .whenKnownToPeers(messages.stream()
                        .flatMap(each -> each.queues().stream())
                        .distinct()
                        .toList());
    }

    /**
     * Stores a step once. If the broker certainly lacks it, its messages get copies. Without an answer the broker may
     * have it, so only those get copies that a search does not find. See
     * {@code QueueDispatcherTest#repeatsNoMessageOfAReferenceWithoutAnAnswer}.
     */
    private CompletionStage<Void> attempt(DispatchStep step) {
        List<Dispatch> messages = step.messages();
        List<ReferenceStore.Entry> entries = messages.stream()
                .map(each -> new ReferenceStore.Entry(
                        Reference.Target.ofService(each.stored(), each.message().weight()),
                        each.position(),
                        each.message(),
                        each.queues(),
                        each.key(),
                        each.isRepeated()))
                .toList();
        return CompletableFuture.completedStage(
                        new ReferenceStore.Step(step.form(), broker, entries, run, () -> mayFinish(messages.get(0))))
                .thenCompose(store.references()::store)
                .thenApply(isStored -> isStored ? List.<Dispatch>of() : messages)
                .exceptionallyCompose(fault -> {
                    LOG.debug("key={} may not be stored: {}", messages.get(0).key(), fault.toString());
                    return needed(
                            messages.stream().map(each -> each.withAgain(true)).toList());
                })
                .thenCompose(this::copyAll);
    }

    /**
     * Whether a step may be sent now. It may not if another gateway can have taken over unnoticed, because both would
     * add the messages. See {@code QueueDispatcherTest#storesNoStepWhileAnotherGatewayMayHaveTakenOver}.
     *
     * <p>In a planned handover, the next reader waits for this reader. Subscribers may have been offered the messages,
     * and would get them again from the next reader, so this reader finishes them. See
     * {@code QueueDispatcherTest#finishesItsMessagesAtAHandoverUnlessAnEarlierOneIsLeft_MQTT_4_6_0_5}. But a broker
     * that has failed must not hold up the handover. See
     * {@code QueueDispatcherTest#leavesItsMessagesToTheNextGatewayIfTheirBrokerHasFailed}.
     */
    private boolean mayFinish(Dispatch first) {
        if (!assignment.isOver()) {
            return assignment.isSure();
        }
        Broker home = store.references().homeOf(first.message());
        return assignment.isSure() && home != null && home.takesMessages();
    }

    private CompletionStage<Void> copyAll(List<Dispatch> messages) {
        return Stages.inTurn(messages, each -> copy(each).thenCompose(stored -> whenKnownToPeers(List.of(each))));
    }

    /**
     * Stores a copy, and repeats that until the broker has it. Usually the result waits for the copy. But if the broker
     * has no room for a further light queue, the copy joins the {@link WaitingCopies} and the result completes, so that
     * other MQTT topics go on. See
     * {@code QueueDispatcherTest#letsOtherTopicsPassAMessageForWhichTheBrokerHasNoLightQueue}.
     *
     * <p>A fault that concerns only this message does not stop the others: the reader skips and counts the message.
     */
    private CompletionStage<Void> copy(Dispatch message) {
        StartPoint since = message.isRepeated() ? StartPoint.EARLIEST.with(broker.name(), message.position()) : null;
        CompletableFuture<Void> refused = new CompletableFuture<>();
        Runnable checkQuota = () -> {
            if (broker.hasReachedQuota()) {
                refused.complete(null);
            }
        };
        // It may take long until the copy is stored.
        Message copy =
                store.limits().forCopy(message.message(), message.stored().getStoreTimestamp());
        store.references().storeAs(message.message(), copy);
        CompletionStage<Void> before = waiting.lastOf(message.message().topic());
        CompletionStage<Void> stored = (before == null ? CompletableFuture.<Void>completedStage(null) : before)
                .thenCompose(turn -> store.copy(
                        copy, message.queues(), message.key(), message.again(), since, assignment, checkQuota))
                .whenComplete((done, fault) -> run = store.newRun());
        if (before != null) {
            refused.complete(null);
        }
        return stored.applyToEither(
                        refused, first -> stored.toCompletableFuture().isDone())
                .thenCompose(isStored -> isStored || !waiting.add(message.message(), stored)
                        ? stored
                        : CompletableFuture.<Void>completedStage(null))
                .exceptionallyCompose(fault -> {
                    Stages.complete(message.done(), fault);
                    return unlessSkipped(fault);
                });
    }

    /**
     * Passes a fault on, unless its message is given up. Any other failed message is read again, here or by the next
     * gateway, and later messages must not be added before it. See
     * {@code QueueDispatcherTest#finishesItsMessagesAtAHandoverUnlessAnEarlierOneIsLeft_MQTT_4_6_0_5}.
     */
    private CompletionStage<Void> unlessSkipped(Throwable fault) {
        return assignment.givesUpAfter(fault)
                ? CompletableFuture.completedStage(null)
                : CompletableFuture.failedStage(fault);
    }
}
