// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.TraceStep;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.RequestQueue;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.broker.queue.DistinctNames;
import org.apache.rocketmq.mqtt.ds.format.DispatchKeys;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.format.OnceKeys;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Awaited;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.DispatchRun;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Once;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Stored;
import org.apache.rocketmq.mqtt.ds.send.ReferenceWriter.Item;
import org.apache.rocketmq.mqtt.ds.send.ReferenceWriter.Prepared;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores, announces and finds the entries that add messages of backend services to light queues. Any thread. */
final class DispatchWriter implements ReferenceStore {

    private static final Logger LOG = LoggerFactory.getLogger(DispatchWriter.class);
    private static final Optional<Found> NO_REFERENCE = Optional.of(new Found(null, List.of(), Set.of()));

    /** After a restart, all consume queues search at once, and each search delays the sends a little. */
    private static final int MOST_SEARCHES = 256;

    /** Above this number, subscribers read the next message of each queue from the broker again. */
    private static final int MOST_ANNOUNCED = 200_000;

    private final Senders senders;
    private final ReferenceWriter references;
    private final Tracer tracer;
    private final RequestQueue searches = new RequestQueue(MOST_SEARCHES);
    private final Meters.Counter dispatched;

    /** Hashes of the light queues for which a {@linkplain Step#run run} has announced a log position. */
    private final Set<Long> announced = ConcurrentHashMap.newKeySet();

    DispatchWriter(ReferenceWriter references, Tracer tracer, Meters meters) {
        this.senders = references.senders();
        this.references = references;
        this.tracer = tracer;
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
        QueueAddress home = queues == null
                ? null
                : senders.context().layout().home(queues, message.topic(), message.publisher(), 0);
        return home == null ? null : home.broker();
    }

    @Override
    public boolean isReadHere(QueueName queue) {
        return senders.arrivals().isReadHere(queue);
    }

    @Override
    public boolean isReadByPeer(QueueName queue) {
        return senders.arrivals().isReadByPeer(queue);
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
        return new Prepared(copy, null, itemsOf(step));
    }

    private Prepared referenceToOriginals(Step step) {
        List<Item> items = itemsOf(step);
        Reference reference = ReferenceWriter.referenceTo(idOf(step), items);
        references.keepInMemory(reference, items, step.origin());
        return prepare(reference, items, step, step.origin());
    }

    private static List<Item> itemsOf(Step step) {
        return step.entries().stream()
                .map(each -> new Item(each.target(), each.position(), each.message(), each.queues()))
                .toList();
    }

    /** No reader finds the copies without their reference, so they may be stored any number of times. */
    private CompletionStage<Boolean> storeBurst(Step step) {
        List<Entry> entries = step.entries();
        Broker home = homeOf(entries.get(0).message());
        if (home == null) {
            return CompletableFuture.completedStage(false);
        }
        String id = idOf(step);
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
        List<Item> items = new ArrayList<>(copies.size());
        for (Entry each : step.entries()) {
            items.add(Item.of(copies.get(items.size()).stored.join(), each.message(), each.queues()));
        }
        return prepare(ReferenceWriter.referenceTo(idOf(step), items), items, step, home);
    }

    private Prepared prepare(Reference reference, List<Item> items, Step step, Broker broker) {
        BooleanSupplier permit = () ->
                step.permit().getAsBoolean() && items.stream().allMatch(each -> broker.equals(homeOf(each.message())));
        return references.prepare(reference, items, broker, permit);
    }

    private CompletionStage<Boolean> send(Step step, Prepared entry) {
        Outgoing outgoing = entry.outgoing();
        outgoing.identify(identityOf(step));
        outgoing.allowWithoutSlave(); // the service has its acknowledgement already
        return references
                .store(senderOf(step), entry)
                .thenApply(stored -> {
                    if (stored.wasFound() && !isOnlyAttempt(step)) {
                        throw new GatewayException(Category.RETRY, "only its content tells what an entry has added");
                    }
                    announce(step, entry, stored);
                    count(step, entry.reference());
                    return true;
                })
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
        boolean hasPosition = stored.position() != ArrivalListener.UNKNOWN;
        if (!hasPosition || announced.size() >= MOST_ANNOUNCED) {
            announced.clear(); // an announcement without a position holds back no later message
        }
        boolean mustBeRead = !senders.settings().deliverFromMemory()
                || !isOnlyAttempt(step)
                || entry.outgoing().mayHaveCopy()
                || broker.capabilities().sends().showsLate();
        references.announce(entry, stored, number -> {
            Message message = step.entries().get(number).message();
            boolean isInMemory =
                    !mustBeRead && message.qos() != Qos.EXACTLY_ONCE && message.weight() <= Senders.MAX_IN_MEMORY;
            return (queue, position, content) -> {
                DispatchRun run =
                        new DispatchRun(step.run(), hasPosition && announced.add(hashOf(step.run(), broker, queue)));
                if (hasPosition && isInMemory) {
                    senders.arrivals().onDispatched(queue, broker, position, content, run, stored.recipients());
                } else {
                    senders.announce(List.of(queue), stored, position, null);
                }
            };
        });
    }

    private void count(Step step, @Nullable Reference reference) {
        dispatched.add(step.entries().size());
        for (int number = 0; number < step.entries().size() && tracer.isActive(); number++) {
            Entry entry = step.entries().get(number);
            String id = switch (step.form()) {
                case COPY -> idOf(step);
                case REFERENCE -> Objects.requireNonNull(reference).idOfPart(number);
                case BURST -> idOf(step, DispatchKeys.inBurst(entry.key()));
            };
            tracer.add(TraceStep.ofStored(entry.message(), id));
        }
    }

    private SenderKey senderOf(Step step) {
        Message first = step.entries().get(0).message();
        return new SenderKey(topicFor(first.topic()), first.topic(), first.publisher());
    }

    private String idOf(Step step, String key) {
        return senderOf(step).parent() + '.' + MessageCodec.uniqueKeyOf(key);
    }

    private String idOf(Step step) {
        return idOf(step, step.entries().get(0).key());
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
        return stored.read(senders.context().calls()).thenCompose(message -> {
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
