// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.store.RouteCheck;
import org.apache.rocketmq.mqtt.common.internal.store.SpecialTopics;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.LeadingSlash;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.ReceiptRequest;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.TraceStep;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.bucket.QueuePlacement;
import org.apache.rocketmq.mqtt.ds.capability.Finding;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.fetch.RecentBursts;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Once;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores each message once, under its parent topic; the broker indexes it in the light queues of all matching filters.
 * The messages of each publisher keep their order; those of different publishers are sent in parallel. Any thread.
 */
public final class LmqMessageStore implements MessageStore {

    private static final Logger LOG = LoggerFactory.getLogger(LmqMessageStore.class);
    private static final Duration STOP_TURN = Duration.ofMillis(20);

    private final Host host;
    private final SendSettings settings;
    private final ParentTopics parents;
    private final QueueDirectory queues;
    private final Meters.Timer storeLatency;
    private final Meters.Counter overflowCopies;
    private final Meters.Counter dispatched;
    private final Meters.Counter lateAnswers;
    private final LongAdder appended = new LongAdder();
    private final AtomicLong pendingBytes = new AtomicLong();
    private final Pipeline pipeline;
    private final Spares spares;
    private final Restorer restorer;
    private final Senders senders;
    private final @Nullable ReplicationWaiter replication;
    private final WillBursts wills;
    private final Function<Bookmarks, OrphanedBursts> orphans;
    private final ReferenceStore references;
    private final ReplySender replies;
    private final RouteCheck routeCheck;
    private final RouteRequestWriter routeRequests;
    private final Tracer tracer;

    public LmqMessageStore(
            SendSettings settings,
            Cluster cluster,
            Directories directories,
            Scheduler scheduler,
            PauseDetector pauses,
            ArrivalListener arrivals,
            Tracer tracer,
            Meters meters) {
        this.host = cluster.host();
        this.settings = settings;
        this.parents = directories.parents();
        this.queues = directories.queues();
        this.tracer = tracer;
        SendLoops loops =
                new SendLoops(cluster.eventLoops(), cluster.calls().sends().loop());
        this.replication = settings.awaitSlave()
                ? new ReplicationWaiter(
                        cluster.calls().admin()::ends, cluster.calls()::givesUpMessages, scheduler, loops.main)
                : null;
        SendContext context = new SendContext(
                loops,
                parents,
                directories.topics(),
                cluster.calls(),
                new BatchSender(
                        cluster.calls().sends(), loops, settings.sendTimeout().toMillis()),
                new DuplicateCheck(
                        cluster.calls(),
                        cluster.commitLogs()::refreshProgress,
                        scheduler,
                        meters,
                        settings.storeTimeout().multipliedBy(3)),
                cluster::possible,
                cluster.commitLogs()::refreshMark,
                new SendBarrier(settings.brokerChoice(), loops::ofCaller),
                scheduler,
                pauses,
                directories.nodes(),
                settings.sendTimeout().toMillis(),
                directories.placement(),
                new PropertyRules(
                        directories.topics()::isCompacted,
                        parent ->
                                cluster.routes().knowsType(directories.topics().storedIn(parent)),
                        cluster.calls()::queueExists,
                        host::nanos,
                        meters),
                arrivals::recipientsOf,
                new SendResultLog(meters, host::nanos),
                replication);
        this.spares = new Spares(cluster, scheduler, settings.spareMemory(), meters);
        this.senders = new Senders(
                context,
                OrderedSender.workers(context),
                settings,
                cluster,
                arrivals,
                new Offers(settings, arrivals, cluster, directories.nodes()),
                spares);
        this.pipeline = Pipeline.of(senders, directories.bursts(), meters);
        this.restorer = new Restorer(
                Pipeline.of(senders.withOwnQueues(), directories.bursts(), meters), directories.peers(), meters);
        cluster.listen(restorer);
        this.wills = new WillBursts(senders, pipeline.bursts());
        this.orphans = bookmarks -> new OrphanedBursts(pipeline.references(), directories, bookmarks);
        this.references = new DispatchWriter(pipeline.references(), tracer, meters);
        this.replies = new ReplySender(cluster, settings.sendTimeout().toMillis(), meters);
        this.routeCheck = new RouteCheck(queues.routes());
        this.routeRequests = new RouteRequestWriter(
                senders, directories.nodes(), RouteCopy.of(queues.routes()), pendingBytes, meters);
        this.storeLatency = meters.timer("mqtt_store_latency");
        this.overflowCopies = meters.counter("mqtt_store_overflow_copies");
        this.dispatched = meters.counter("mqtt_store_dispatched");
        this.lateAnswers = meters.discard("answer_late");
        meters.gauge("mqtt_store_pending_bytes", pendingBytes::get);
    }

    public record Directories(
            ParentTopics parents,
            TopicDirectory topics,
            QueueDirectory queues,
            QueuePlacement placement,
            RecentBursts bursts,
            Nodes nodes,
            Peers peers) {}

    public OrphanedBursts orphanedBursts(Bookmarks bookmarks) {
        return orphans.apply(bookmarks);
    }

    /** The layout for new messages. */
    public Layout layout() {
        return senders.context().layout();
    }

    public CarriedWriter carriedWriter() {
        return new CarriedWriter(senders);
    }

    public BroughtWriter broughtWriter(Meters meters) {
        return new BroughtWriter(senders, meters);
    }

    /** For changes of the layout. */
    public LayoutSwitch barrier() {
        return senders.context().barrier();
    }

    @Override
    public CompletionStage<Void> afterHold() {
        return senders.context().barrier().afterHold();
    }

    /** For events, which are stored beside this class. */
    public Spares spares() {
        return spares;
    }

    /** Blocks until the acknowledged messages are safe without this gateway, or the time is over. For a planned stop. */
    public void awaitSafe(Duration limit) throws InterruptedException {
        spares.hurry();
        long deadline = host.nanos() + limit.toNanos();
        while ((spares.areWorthAWait() || restorer.waiting() > 0) && deadline - host.nanos() > 0) {
            host.sleep(STOP_TURN);
        }
        if (restorer.waiting() > 0) {
            LOG.error(
                    "the gateway stops before it has stored {} acknowledged messages again that brokers have lost",
                    restorer.waiting());
        }
        spares.counts()
                .forEach((broker, messages) -> LOG.warn(
                        "broker={} has not shown that its disk and its slaves have the last {} messages, and the"
                                + " gateway stops",
                        broker,
                        messages));
    }

    /** The number of messages that were published at this gateway. */
    public long appended() {
        return appended.sum();
    }

    /** Names the masters at which messages wait for a slave in vain. */
    public List<Finding> findings(Collection<Broker> masters) {
        return replication == null ? List.of() : replication.findings(masters);
    }

    /**
     * Completes when subscribers may get a message of QoS 2 that was just read: see
     * {@link ReplicationWaiter#awaitRead}. If the master has shown the message and has then failed, it cannot report
     * its replication. The message is then read again, which a slave answers.
     */
    public CompletionStage<Void> whenAtSlave(Broker broker, long position, String topic) {
        if (replication == null || !broker.hasSlave() || broker.showsOnlyCopiedMessages()) {
            return CompletableFuture.completedStage(null);
        }
        return broker.answers()
                ? replication.awaitRead(broker, position)
                : senders.cluster().calls().messageAt(broker, position, topic).thenApply(atSlave -> null);
    }

    @Override
    public CompletionStage<Void> append(Message message) {
        return append(message, null, null);
    }

    @Override
    public CompletionStage<Void> append(Message message, PublishHistory history) {
        return append(message, null, history);
    }

    @Override
    public CompletionStage<Void> appendOnce(Message message, String key, boolean mayBeStored, BooleanSupplier permit) {
        Once once = new Once(key, mayBeStored, permit);
        PublishHistory history = once.history();
        // With a serial, a session sends the message without recording it first. A receipt needs that record.
        // (ReservedIdsTest#aMessageWithAReceiptIsRecordedFirst) A repeated message gets no serial, because it may be
        // stored already with the serial of its first connection. (RepeatedMessagesTest#aRepeatedMessageGetsNoSerial)
        boolean getsSerial = !mayBeStored && message.properties().receipt() == null;
        return append(
                history != null && getsSerial ? message.withSerial(history.nextSerial(message.topic(), key)) : message,
                once,
                history);
    }

    private CompletionStage<Void> append(
            Message message, @Nullable Once deduplication, @Nullable PublishHistory history) {
        if (SpecialTopics.isApiAnswer(message.topic())) {
            return answerApi(message, deduplication);
        }
        if (message.topic().isReply()) {
            return answer(message, deduplication == null ? () -> true : deduplication.permit());
        }
        appended.increment();
        long start = host.nanos();
        Set<QueueName> targets = queues.queuesIfPasses(routeCheck, message);
        CompletionStage<Void> stored = targets != null
                ? storeRouted(route(message, targets, deduplication, history))
                : storeAfterRoutes(message, deduplication, history);
        return stored.whenComplete((done, fault) -> {
            if (fault == null) {
                storeLatency.recordNanos(host.nanos() - start);
            }
        });
    }

    /** The lowest limit counts, because any broker can get the message while another one is away. */
    @Override
    public void checkSize(Message message) {
        int size = MessageCodec.encode(message, MessageCodec.NOT_STORED).body().size();
        for (Broker broker : senders.context().possible().get()) {
            long limit = broker.capabilities().sends().largestBody();
            if (size > limit) {
                throw GatewayException.tooLarge(
                        Category.REFUSED,
                        "message of " + size + " bytes (expected: at most " + limit + ", which the maxMessageSize of "
                                + broker + " leaves beside properties)");
            }
        }
    }

    private Publication route(
            Message message, Set<QueueName> targets, @Nullable Once deduplication, @Nullable PublishHistory history) {
        return prepare(
                parents.toStore(message.topic()),
                message,
                targets,
                deduplication,
                history,
                message.qos() != Qos.AT_MOST_ONCE);
    }

    private CompletionStage<Void> storeRouted(Publication publication) {
        return routeRequests.completeEarlierAttempt(publication, store(publication));
    }

    /**
     * Holds a message while this gateway may lack routes for it. The memory is reserved for the wait only: storing
     * reserves memory again.
     */
    private CompletionStage<Void> storeAfterRoutes(
            Message message, @Nullable Once deduplication, @Nullable PublishHistory history) {
        int weight = message.weight();
        GatewayException full = reserve(weight);
        if (full != null) {
            return CompletableFuture.failedStage(full);
        }
        PauseDetector pauses = senders.context().pauses();
        long heldAt = pauses.now();
        return routeCheck.hold(message, hasAllRoutes -> {
            pendingBytes.addAndGet(-weight);
            // Outgoing notices only the pauses after its creation. If the process was paused during this wait, the
            // client may have repeated the message at another gateway, so the send needs a search.
            Once once = deduplication != null && pauses.pausedSince(heldAt)
                    ? new Once(deduplication.key(), true, deduplication.permit())
                    : deduplication;
            long run = routeRequests.run();
            Publication publication = route(message, queues.queuesFor(message.topic()), once, history);
            return hasAllRoutes ? storeRouted(publication) : routeRequests.store(publication, run, this::store);
        });
    }

    @Override
    public boolean isAnnouncing(ClientId publisher) {
        return pipeline.sequences().has(publisher);
    }

    /**
     * Stores a device's answer to a request of the REST API. Clients need no access rule to publish an answer. So it
     * enters only the queue of the gateways that wait for answers, and not the queues of other matching filters.
     */
    private CompletionStage<Void> answerApi(Message message, @Nullable Once deduplication) {
        QueueName waiting = LmqNames.of(SpecialTopics.apiAnswersOf(Tenant.of(message.topic())));
        if (!queues.routedTo(message.topic()).contains(waiting)) {
            lateAnswers.increment();
            return CompletableFuture.completedStage(null);
        }
        return store(prepare(
                settings.dispatchTopicFor(message.topic()), message, List.of(waiting), deduplication, null, false));
    }

    /** Passes an answer to a waiting producer. Uses memory like other messages, since brokers may be slow. */
    private CompletionStage<Void> answer(Message message, BooleanSupplier permit) {
        int weight = message.weight();
        GatewayException full = reserve(weight);
        return full != null
                ? CompletableFuture.failedStage(full)
                : replyTopicFor(message.topic())
                        .thenCompose(topic -> replies.send(message, topic, permit))
                        .whenComplete((done, fault) -> pendingBytes.addAndGet(-weight));
    }

    /** Brokers also store each answer, and their own topic for that is outside the namespace of a tenant. */
    private CompletionStage<String> replyTopicFor(TopicName answered) {
        String topic = settings.dispatchTopicFor(answered);
        return !Tenant.of(answered).isDefault()
                ? senders.context().topics().resolve(topic).thenApply(created -> topic)
                : CompletableFuture.completedStage(senders.cluster().replyTopic());
    }

    /** Copies a backend message into light queues that lack it: see {@link #appendOnce}. Only they read the copy. */
    public CompletionStage<Void> dispatch(
            Message message, Collection<QueueName> missing, String key, boolean mayBeStored, BooleanSupplier permit) {
        return dispatch(message, missing, key, mayBeStored, null, permit);
    }

    /** @param since readers skip the copy if an earlier attempt has arrived since then; null if the caller knows of none */
    public CompletionStage<Void> dispatch(
            Message message,
            Collection<QueueName> missing,
            String key,
            boolean mayBeStored,
            @Nullable StartPoint since,
            BooleanSupplier permit) {
        Publication copy = copyOf(message, missing, new Once(key, mayBeStored, permit), false);
        if (since != null) {
            copy.original().outgoing().identify(Outgoing.Identity.of(MessageCodec.uniqueKeyOf(key), since));
        }
        return store(copy);
    }

    /** Like {@link #dispatch}, for the answer to a route request. Its message is acknowledged, so it gets a spare. */
    public CompletionStage<Void> copyForRequest(
            Message message, Collection<QueueName> missing, String key, boolean mayBeStored, BooleanSupplier permit) {
        boolean getsSpare = message.qos() != Qos.AT_MOST_ONCE;
        return store(copyOf(message, missing, new Once(key, mayBeStored, permit), getsSpare));
    }

    private Publication copyOf(Message message, Collection<QueueName> missing, Once once, boolean getsSpare) {
        dispatched.increment();
        return prepare(settings.dispatchTopicFor(message.topic()), message, missing, once, null, getsSpare);
    }

    /** For backend messages that need no {@linkplain #dispatch copy}. */
    public ReferenceStore references() {
        return references;
    }

    /** Stores an unacknowledged message again, in one queue of its client. Keeps the order per client and topic. */
    CompletionStage<Void> storeFor(ClientId client, Message given, QueueName target, Map<String, String> properties) {
        Message message = given.withFormerPlaces(List.of());
        MessageCodec.Encoded encoded = senders.encode(message);
        encoded.properties().putAll(properties);
        SenderKey sender =
                new SenderKey(Namespaces.topicFor(message.topic(), settings.retryTopic()), message.topic(), client);
        Publication copy =
                Publication.alone(message, senders.prepare(sender, encoded, List.of(target), null), properties);
        return withMemory(copy, () -> pipeline.storeAtOnce(copy));
    }

    /** Stores arrival notices in the feed of another gateway, at a broker unless that takes none. */
    public CompletionStage<Void> storeNotices(String node, String brokerName, Payload notices) {
        QueueName queue = LmqNames.ofNodeQueue(node);
        TopicName topic = new TopicName(settings.notifyRetryTopic() + '/' + Integer.toHexString(node.hashCode()));
        Message message = new Message(topic, notices, Qos.AT_LEAST_ONCE, false, null);
        Publication.Send send = senders.prepare(
                keyOf(settings.notifyRetryTopic(), message), senders.encode(message), List.of(queue), null);
        send.outgoing().allowWithoutSlave();
        send.outgoing().prefer(senders.cluster().broker(brokerName));
        Publication notice = Publication.alone(message, send, null);
        return withMemory(
                notice,
                () -> senders.submit(send.sender(), send.outgoing())
                        .whenComplete((stored, fault) -> notice.finish(fault)));
    }

    /**
     * @param deduplication null if the message may be stored twice rather than lost
     * @param history null if subscribers must read the message from the broker
     * @param getsSpare false for QoS 0, and for a copy that its gateway makes again from the original after a loss
     */
    private Publication prepare(
            String parent,
            Message given,
            Collection<QueueName> targets,
            @Nullable Once deduplication,
            @Nullable PublishHistory history,
            boolean getsSpare) {
        // A dead letter is a new message in other queues, and their readers must not skip it.
        Message message = given.withFormerPlaces(List.of());
        List<List<QueueName>> portions = DispatchLists.portions(targets);
        // RocketMQ adds no message of such a topic, for example a batch topic, to light queues. So backend services
        // read the original, and subscribers get copies from the dispatch topic.
        // (RefusedMessagesTest#deliversMessagesOfABatchTopicWhichHasNoLightQueues)
        if (!targets.isEmpty() && !senders.context().topics().hasLightQueues(parent)) {
            portions.add(0, List.of());
        }
        MessageCodec.Encoded encoded = settings.isDispatchTopic(parent)
                ? senders.encode(message)
                : senders.encodeForServices(message, portions.getFirst());
        ReceiptRequest receipt = message.properties().receipt();
        if (receipt != null && deduplication == null) { // otherwise the id follows from the same key
            encoded.assignId(receipt);
        }
        List<Publication.Send> sends = new ArrayList<>(portions.size());
        // A message of QoS 0 waits for its broker, this gateway's lease ends, and the client publishes newer messages
        // at its next gateway. The waiting message is then dropped, or it would arrive after them.
        // (PublisherOrderTest#dropsAMessageOfQos0ThatTheNextConnectionOvertakesWhileItWaits)
        BooleanSupplier isWanted = history == null ? Outgoing.ALWAYS : () -> !history.isWithdrawn(message);
        sends.add(senders.prepare(keyOf(parent, message), encoded, portions.get(0), deduplication, isWanted));
        Outgoing original = sends.get(0).outgoing();
        // This send can arrive late, after another gateway has searched in vain and has stored the message. With the
        // key, readers skip whichever copy is second. (ExactlyOnceTest#aLateFirstCopyDoesNotComeFromMemory) That costs
        // them a pull, so the first copy of a service's message has a key only at QoS 2.
        boolean needsKey =
                message.qos() == Qos.EXACTLY_ONCE || !settings.isDispatchTopic(parent) || original.mayBeStored();
        if (original.key != null && needsKey && !targets.isEmpty()) {
            original.identify(Outgoing.Identity.of(
                    original.key, senders.cluster().commitLogs().knownMarks()));
        }
        for (List<QueueName> portion : portions.subList(1, portions.size())) {
            overflowCopies.increment();
            sends.add(senders.prepareCopy(message, portion, deduplication, isWanted));
        }
        if (settings.isDispatchTopic(parent)) { // the service has its acknowledgement already
            sends.forEach(send -> send.outgoing().allowWithoutSlave());
        }
        if (getsSpare) {
            sends.forEach(send -> send.outgoing().followRestored());
        }
        return new Publication(
                message, sends, deduplication, history, getsSpare ? Map.of() : null, new CompletableFuture<>());
    }

    private CompletionStage<Void> store(Publication publication) {
        Publication.Send original = publication.original();
        String id = tracer.isActive()
                ? MessageCodec.idOf(original.sender().parent(), original.outgoing().properties)
                : null;
        CompletionStage<Void> stored = withMemory(publication, () -> {
            senders.arrivals().onSend(publication.queues(), publication.done());
            senders.context().barrier().enter(publication.message().publisher(), publication.done(), () -> {
                Publication due = inPresentLayout(publication);
                if (followsMessages(due) || !wills.takeIfWill(due)) {
                    pipeline.storeInOrder(due);
                }
            });
        });
        return id == null ? stored : stored.thenRun(() -> tracer.add(TraceStep.ofStored(publication.message(), id)));
    }

    /**
     * A message with a leading slash has got the default topic, and was then held for the change that gives it its own.
     * In the default topic, it could be behind the cut at another broker than its successors, which could overtake it.
     * See {@code LeadingSlashStoriesTest#theMessagesThatAreHeldAtTheEndOfAnUpgradeGoToTheTopicOfTheirFirstName}.
     */
    private Publication inPresentLayout(Publication publication) {
        TopicName topic = publication.message().topic();
        String parent = publication.original().sender().parent();
        if (!LeadingSlash.isIn(topic.value()) || settings.isDispatchTopic(parent)) {
            return publication;
        }
        String now = parents.toStore(topic);
        return now.equals(parent) ? publication : publication.under(now);
    }

    /**
     * Whether a message with a key, such as a will, has earlier messages of its client before it. {@link WillBursts}
     * knows no order of publishers, so the will would overtake the client's last messages there.
     * See {@code PublisherSequenceTest#aWillDoesNotOvertakeTheLastMessageOfItsClient}.
     */
    private boolean followsMessages(Publication publication) {
        ClientId publisher = publication.message().publisher();
        return publication.deduplication() != null
                && publisher != null
                && pipeline.sequences().has(publisher);
    }

    private SenderKey keyOf(String parent, Message message) {
        ClientIdUse use = settings.isDispatchTopic(parent) ? ClientIdUse.NONE : settings.clientIdUse();
        return new SenderKey(parent, message.topic(), message.publisher(), use);
    }

    /** Starts to store a message, unless it is too large or there is no memory left. */
    private CompletionStage<Void> withMemory(Publication publication, Runnable start) {
        int size = publication.original().outgoing().body.length;
        if (size > SendSettings.LARGEST_MESSAGE) { // escaped, MQTT 5.0 properties are longer
            return CompletableFuture.failedStage(GatewayException.tooLarge(
                    Category.REFUSED,
                    "message of " + size + " bytes (expected: at most " + SendSettings.LARGEST_MESSAGE
                            + " with the properties that are stored in the body)"));
        }
        long weight = publication.weight();
        GatewayException full = reserve(weight);
        if (full != null) {
            return CompletableFuture.failedStage(full);
        }
        CompletionStage<Void> acknowledged = publication.spareProperties() == null
                ? publication.done()
                : publication.done().thenCompose(stored -> spares.awaitRoom());
        CompletionStage<Void> done = acknowledged.whenComplete((stored, fault) -> pendingBytes.addAndGet(-weight));
        start.run();
        return done;
    }

    private @Nullable GatewayException reserve(long weight) {
        if (pendingBytes.addAndGet(weight) <= settings.pendingMemory()) {
            return null;
        }
        long others = pendingBytes.addAndGet(-weight);
        return new GatewayException(
                Category.RETRY,
                "messages waiting for brokers: " + others + " bytes (expected: < " + settings.pendingMemory() + ")");
    }
}
