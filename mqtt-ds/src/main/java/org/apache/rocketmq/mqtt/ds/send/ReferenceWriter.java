// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.TraceStep;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Part;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.RequestQueue;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.broker.queue.DistinctNames;
import org.apache.rocketmq.mqtt.ds.fetch.RecentBursts;
import org.apache.rocketmq.mqtt.ds.format.DispatchKeys;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.format.OnceKeys;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Awaited;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Once;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Stored;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores, announces and finds the entries that add messages of backend services to light queues. Any thread. */
final class ReferenceWriter implements ReferenceStore {

    private static final Logger LOG = LoggerFactory.getLogger(ReferenceWriter.class);
    private static final Optional<Found> NO_REFERENCE = Optional.of(new Found(null, List.of(), Set.of()));

    /** After a restart, all consume queues search at once, and each search delays the sends a little. */
    private static final int MOST_SEARCHES = 256;

    /** Above this number, subscribers read the next message of each queue from the broker again. */
    private static final int MOST_ANNOUNCED = 200_000;

    private final Senders senders;
    private final RecentBursts recent;
    private final Tracer tracer;
    private final RequestQueue searches = new RequestQueue(MOST_SEARCHES);
    private final Meters.Counter references;
    private final Meters.Counter dispatched;

    /** Hashes of the light queues for which a {@linkplain Step#run run} has announced a log position. */
    private final Set<Long> announced = ConcurrentHashMap.newKeySet();

    /**
     * The RocketMQ message that enters the light queues.
     *
     * @param reference null for a copy
     * @param ids by which operators find each message
     */
    private record Prepared(Outgoing outgoing, @Nullable Reference reference, IntFunction<String> ids) {}

    ReferenceWriter(Senders senders, RecentBursts recent, Tracer tracer, Meters meters) {
        this.senders = senders;
        this.recent = recent;
        this.tracer = tracer;
        this.references = meters.counter("mqtt_store_references");
        this.dispatched = meters.counter("mqtt_store_dispatched");
    }

    @Override
    public boolean showsLogOffsets(Broker broker, String topic) {
        return !senders.cluster().routes().isCompacted(topic)
                && !broker.capabilities().hasTieredStorage();
    }

    @Override
    public @Nullable Broker homeOf(Message message) {
        TopicQueues queues = senders.context().topics().known(topicFor(message.topic()));
        QueueAddress home = queues == null ? null : layout().home(queues, message.topic(), message.publisher(), 0);
        return home != null && senders.allReadReferences() ? home.broker() : null;
    }

    @Override
    public Layout layout() {
        return senders.context().layout();
    }

    @Override
    public boolean isReadByPeer(QueueName queue) {
        return senders.arrivals().isReadByPeer(queue);
    }

    @Override
    public boolean canSpanQueues() {
        return senders.context().nodes().allSupport(Feature.FLEETS);
    }

    @Override
    public boolean canJoinHandlers() {
        return senders.context().nodes().allSupport(Feature.FORMAT_5);
    }

    @Override
    public CompletionStage<Void> whenKnownToPeers(Collection<QueueName> queues) {
        CompletionStage<Void> known = senders.arrivals().whenKnownToPeers(queues);
        return known == null ? CompletableFuture.completedStage(null) : known;
    }

    private String topicFor(TopicName topic) {
        return senders.settings().dispatchTopicFor(topic);
    }

    @Override
    public Awaited offer(Message message, Set<QueueName> queues, @Nullable Turn turn) {
        Broker home = turn == null ? null : homeOf(message);
        if (turn == null
                || home == null
                || !senders.offers().suits(message, home)
                || !ReferenceStore.canName(queues)
                || !queues.stream().allMatch(queue -> announced.contains(hashOf(turn.run(), home, queue)))) {
            return senders.arrivals().offer(queues, null);
        }
        return senders.offers().offer(message, queues, home, turn.sinceNanos(), turn.hurry(), turn.done());
    }

    @Override
    public void storeAs(Message message, Message copy) {
        senders.offers().storeAs(message, copy);
    }

    private static long hashOf(long run, Broker broker, QueueName queue) {
        long ofSender = (run * 31 + hashOf(broker.name())) * 0x9E3779B97F4A7C15L;
        return ofSender + hashOf(queue.value());
    }

    private static long hashOf(String name) {
        return DistinctNames.hash(name, 0, name.length());
    }

    @Override
    public CompletionStage<Boolean> store(Step step) {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Boolean> done = entered.thenCompose(now -> switch (step.form()) {
            case COPY -> send(step, copyOf(step));
            case REFERENCE -> send(step, referenceToOriginals(step));
            case BURST -> storeBurst(step);
        });
        senders.context().barrier().enter(null, done, () -> entered.complete(null));
        senders.arrivals()
                .onSend(
                        step.entries().stream()
                                .flatMap(each -> each.queues().stream())
                                .toList(),
                        done);
        return done;
    }

    private Prepared copyOf(Step step) {
        Entry only = step.entries().get(0);
        Outgoing copy = senders.prepare(
                        senderOf(step),
                        senders.encode(only.message()),
                        List.copyOf(only.queues()),
                        new Once(only.key(), false, step.permit()))
                .outgoing();
        return new Prepared(copy, null, number -> idOf(step, only.key()));
    }

    private Prepared referenceToOriginals(Step step) {
        List<Reference.Target> targets =
                step.entries().stream().map(Entry::target).toList();
        Reference reference = referenceTo(targets, step);
        recent.add(reference.contentId(), step.origin(), messagesOf(step));
        List<Long> positions = step.entries().stream().map(Entry::position).toList();
        return new Prepared(bound(reference, step, step.origin(), positions), reference, reference::idOfPart);
    }

    /** No reader finds the copies without their reference, so they may be stored any number of times. */
    private CompletionStage<Boolean> storeBurst(Step step) {
        List<Entry> entries = step.entries();
        Broker home = homeOf(entries.get(0).message());
        if (home == null) {
            return CompletableFuture.completedStage(false);
        }
        String id = idOf(step, entries.get(0).key());
        List<Outgoing> copies =
                entries.stream().map(each -> unlistedCopyOf(each, id, home)).toList();
        senders.submitAll(senderOf(step), copies);
        return Stages.all(copies.stream().map(each -> each.stored).toList())
                .handle((done, fault) -> {
                    if (fault != null) {
                        LOG.debug("broker={} burst={} is not stored: {}", home, id, fault.toString());
                    }
                    return fault == null
                            && copies.stream()
                                    .allMatch(each -> each.stored.join().position() >= 0);
                })
                .thenCompose(areStored -> areStored
                        ? send(step, referenceToCopies(step, copies, home))
                        : CompletableFuture.completedStage(false));
    }

    private Outgoing unlistedCopyOf(Entry entry, String reference, Broker home) {
        MessageCodec.Encoded encoded =
                MessageCodec.encode(entry.message(), MessageCodec.uniqueKeyOf(DispatchKeys.inBurst(entry.key())));
        encoded.properties().put(MessageProperties.REFERENCE, reference);
        Outgoing copy = senders.outgoing(encoded, null);
        copy.bindTo(home);
        copy.allowWithoutSlave();
        return copy;
    }

    private Prepared referenceToCopies(Step step, List<Outgoing> copies, Broker home) {
        List<Reference.Target> targets = new ArrayList<>(copies.size());
        List<Long> positions = new ArrayList<>(copies.size());
        for (Outgoing each : copies) {
            Stored stored = each.stored.join();
            targets.add(new Reference.Target(
                    senderOf(step).parent(),
                    Objects.requireNonNull(stored.queue()).queueId(),
                    stored.queueOffset(),
                    Broker.uncounted(stored.position()),
                    step.entries().get(targets.size()).message().weight()));
            positions.add(stored.position());
        }
        Reference reference = referenceTo(targets, step);
        return new Prepared(
                bound(reference, step, home, positions),
                reference,
                number -> idOf(
                        step, DispatchKeys.inBurst(step.entries().get(number).key())));
    }

    private Reference referenceTo(List<Reference.Target> targets, Step step) {
        Map<String, Long> bits = new LinkedHashMap<>();
        for (int number = 0; number < targets.size(); number++) {
            for (QueueName queue : step.entries().get(number).queues()) {
                bits.merge(queue.value(), 1L << number, (one, other) -> one | other);
            }
        }
        return new Reference(idOf(step, step.entries().get(0).key()), targets, bits).withLifetimesOf(messagesOf(step));
    }

    /** The log of a new master can have other bytes at the positions of the targets. */
    private Outgoing bound(Reference reference, Step step, Broker broker, List<Long> positions) {
        return senders.outgoing(
                reference,
                broker,
                false,
                () -> step.permit().getAsBoolean()
                        && step.entries().stream().allMatch(each -> broker.equals(homeOf(each.message())))
                        && !broker.mayHaveOtherLog()
                        && positions.stream().noneMatch(broker::isOfEarlierGeneration));
    }

    private CompletionStage<Boolean> send(Step step, Prepared entry) {
        Outgoing outgoing = entry.outgoing();
        outgoing.identify(identityOf(step));
        outgoing.allowWithoutSlave(); // the service has its acknowledgement already
        return senders.submit(senderOf(step), outgoing)
                .thenCompose(stored -> senders.dropped().queuesWithout(stored).thenApply(dropped -> {
                    if (!dropped.isEmpty() || (stored.wasFound() && !isOnlyAttempt(step))) {
                        throw new GatewayException(Category.RETRY, "only its content tells what an entry has added");
                    }
                    announce(step, entry, stored);
                    count(step, entry);
                    return true;
                }))
                .exceptionally(fault -> {
                    if (outgoing.mayHaveCopy() || !outgoing.stored.isCompletedExceptionally()) {
                        throw GatewayException.of(fault);
                    }
                    LOG.debug("key={} is not stored: {}", step.entries().get(0).key(), fault.toString());
                    return false;
                });
    }

    /** Whether no earlier reader may have sent the messages, and no later one has begun. */
    private static boolean isOnlyAttempt(Step step) {
        return step.entries().stream().noneMatch(Entry::isRepeated)
                && step.permit().getAsBoolean();
    }

    /** Keys cost readers a pull. A burst always has them, since nothing else tells the next reader its messages. */
    private Outgoing.Identity identityOf(Step step) {
        List<Entry> entries = step.entries();
        StartPoint since = null;
        if (entries.stream().anyMatch(Entry::isRepeated)) { // no copy is before the messages themselves
            since = StartPoint.EARLIEST.with(
                    step.origin().name(), entries.get(0).position());
        } else if (step.form() == Form.BURST
                || entries.stream().anyMatch(each -> each.message().qos() == Qos.EXACTLY_ONCE)) {
            since = senders.cluster().commitLogs().knownMarks();
        }
        return new Outgoing.Identity(
                () -> entries.stream()
                        .map(each -> MessageCodec.uniqueKeyOf(each.key()))
                        .toList(),
                since);
    }

    /**
     * Subscribers get a message from memory unless they must read it: to skip a second copy, or to find what a former
     * reader has stored in the queue and not announced [MQTT-4.6.0-5].
     */
    private void announce(Step step, Prepared entry, Stored stored) {
        Broker broker = stored.broker();
        List<Entry> entries = step.entries();
        if (stored.position() == ArrivalListener.UNKNOWN) {
            announced.clear(); // such an announcement holds back no later message
            entries.forEach(each -> senders.announce(each.queues(), stored, ArrivalListener.UNKNOWN, null));
            return;
        }
        if (announced.size() >= MOST_ANNOUNCED) {
            announced.clear();
        }
        broker.acknowledgedAt(stored.position() + entries.size() - 1);
        boolean mustBeRead = !senders.settings().deliverFromMemory()
                || !isOnlyAttempt(step)
                || entry.outgoing().mayHaveCopy()
                || broker.capabilities().sends().showsLate();
        Reference reference = entry.reference();
        for (int number = 0; number < entries.size(); number++) {
            Message message = entries.get(number).message();
            boolean isInMemory =
                    !mustBeRead && message.qos() != Qos.EXACTLY_ONCE && message.weight() <= Senders.MAX_IN_MEMORY;
            senders.offers()
                    .stored(
                            message,
                            broker,
                            stored.position() + number,
                            reference == null ? Part.WHOLE.number() : number);
            for (QueueName queue : entries.get(number).queues()) {
                boolean isFirst = announced.add(hashOf(step.run(), broker, queue));
                Part part = reference == null
                        ? Part.WHOLE
                        : new Part(number, reference.countIn(queue.value()), entries.size());
                Content content = isInMemory && !isFirst ? new Content(message, Senders.OWN_STREAM, part) : null;
                senders.announce(List.of(queue), stored, stored.position() + number, content);
            }
        }
    }

    private void count(Step step, Prepared entry) {
        references.add(entry.reference() == null ? 0 : 1);
        dispatched.add(step.entries().size());
        for (int number = 0; number < step.entries().size() && tracer.isActive(); number++) {
            tracer.add(TraceStep.ofStored(
                    step.entries().get(number).message(), entry.ids().apply(number)));
        }
    }

    private SenderKey senderOf(Step step) {
        Message first = step.entries().get(0).message();
        return new SenderKey(topicFor(first.topic()), first.topic(), first.publisher());
    }

    private String idOf(Step step, String key) {
        return senderOf(step).parent() + '.' + MessageCodec.uniqueKeyOf(key);
    }

    private static List<Message> messagesOf(Step step) {
        return step.entries().stream().map(Entry::message).toList();
    }

    /** A new subscription may start at the first message of its queue, and a new connection behind the last. */
    private void announceFound(Reference reference, Stored stored) {
        long start = stored.position();
        if (start != ArrivalListener.UNKNOWN) {
            stored.broker().acknowledgedAt(start + reference.targets().size() - 1);
        }
        for (String name : reference.queues().keySet()) {
            List<QueueName> queue = List.of(new QueueName(name));
            List<Integer> numbers = reference.numbersIn(name);
            if (start == ArrivalListener.UNKNOWN) {
                senders.announce(queue, stored, start, null);
                continue;
            }
            senders.announce(queue, stored, start + numbers.get(0), null);
            if (numbers.size() > 1) {
                senders.announce(queue, stored, start + numbers.get(numbers.size() - 1), null);
            }
        }
    }

    @Override
    public CompletionStage<Optional<Found>> find(Broker broker, Sought sought) {
        SendAttempts sender = new SendAttempts(
                new SenderKey(topicFor(sought.topic()), sought.topic(), sought.publisher()), senders.context());
        return searches.run(() -> sender.find(MessageCodec.uniqueKeyOf(sought.key()), broker))
                .thenCompose(stored -> stored.isEmpty()
                        ? CompletableFuture.completedStage(Optional.<Found>empty())
                        : read(stored.get()))
                .exceptionally(fault -> {
                    if (GatewayException.of(fault).category() == Category.RETRY) {
                        throw GatewayException.of(fault);
                    }
                    LOG.debug("key={} cannot be searched for: {}", sought.key(), fault.toString());
                    return NO_REFERENCE; // the copy makes its own search, and is counted if that is refused
                });
    }

    private CompletionStage<Optional<Found>> read(Stored stored) {
        return senders.context()
                .calls()
                .messageAt(stored.broker(), stored.position())
                .thenCompose(message -> {
                    Reference reference = message.map(Reference::decode).orElse(null);
                    if (reference == null) {
                        return CompletableFuture.completedStage(NO_REFERENCE);
                    }
                    List<String> keys = message.filter(any -> !reference.isOfServices())
                            .map(OnceKeys::of)
                            .map(OnceKeys::keys)
                            .orElse(List.of());
                    announceFound(reference, stored);
                    return whenAtSlave(stored)
                            .thenCompose(copied -> senders.dropped().queuesWithout(stored))
                            .thenApply(dropped -> Optional.of(new Found(reference, keys, dropped)));
                });
    }

    private CompletionStage<Void> whenAtSlave(Stored stored) {
        ReplicationWaiter replication = senders.context().replication();
        Broker broker = stored.broker();
        return replication == null || !broker.hasMaster() || broker.showsOnlyCopiedMessages()
                ? CompletableFuture.completedStage(null)
                : replication.await(broker, stored.position(), false);
    }
}
