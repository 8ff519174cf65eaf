// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TraceStep;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.RequestQueue;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.apache.rocketmq.mqtt.ds.read.RecentBursts;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Stored;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores and finds the references to messages of backend services. Any thread. */
final class ReferenceWriter implements ReferenceStore {

    private static final Logger LOG = LoggerFactory.getLogger(ReferenceWriter.class);
    private static final Optional<Found> NO_REFERENCE = Optional.of(new Found(null, Set.of()));

    /** After a restart, all consume queues search at once, and each search delays the sends a little. */
    private static final int MOST_SEARCHES = 256;

    private final Senders senders;
    private final RecentBursts recent;
    private final Tracer tracer;
    private final RequestQueue searches = new RequestQueue(MOST_SEARCHES);
    private final Meters.Counter references;
    private final Meters.Counter dispatched;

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
    public boolean canReferAt(Broker broker, Message message) {
        TopicQueues queues = senders.context().topics().known(topic());
        int hash = senders.context().brokerChoice().hashOf(message.topic(), message.publisher());
        QueueAddress home = queues == null ? null : queues.home(hash);
        return home != null
                && home.broker().equals(broker)
                && senders.arrivals().allReadReferences();
    }

    @Override
    public boolean isReadByPeer(QueueName queue) {
        return senders.arrivals().isReadByPeer(queue);
    }

    @Override
    public boolean canSpanQueues() {
        return senders.nodes().allSupport(Feature.FLEETS);
    }

    @Override
    public CompletionStage<Void> whenKnownToPeers(Collection<QueueName> queues) {
        CompletionStage<Void> known = senders.arrivals().whenKnownToPeers(queues);
        return known == null ? CompletableFuture.completedStage(null) : known;
    }

    private String topic() {
        return senders.settings().dispatchTopic();
    }

    @Override
    public CompletionStage<Void> store(Broker broker, String key, List<Entry> entries, BooleanSupplier permit) {
        List<Message> messages = entries.stream().map(Entry::message).toList();
        Reference reference = referenceTo(entries, key).withLifetimesOf(messages);
        Message first = messages.get(0);
        recent.add(reference.contentId(), broker, messages);
        Outgoing outgoing =
                senders.outgoing(reference, broker, false, () -> permit.getAsBoolean() && canReferAt(broker, first));
        outgoing.identify(identityOf(entries, broker));
        outgoing.allowWithoutSlave(); // the service has its acknowledgement already
        CompletionStage<Void> done = senders.submit(
                        new OrderedSender.Key(topic(), first.topic(), first.publisher()), outgoing)
                .thenAccept(stored -> {
                    if (stored.wasFound()) {
                        throw new GatewayException(Category.RETRY, "only its content tells what " + key + " has added");
                    }
                    announce(reference, stored);
                    count(reference, messages);
                });
        senders.arrivals()
                .onSend(reference.queues().keySet().stream().map(QueueName::new).toList(), done);
        return done;
    }

    /** No copy is before the messages themselves. */
    private static Outgoing.Identity identityOf(List<Entry> entries, Broker broker) {
        boolean needsKeys = entries.stream()
                .anyMatch(each -> each.isRepeated() || each.message().qos() == Qos.EXACTLY_ONCE);
        long first = broker.positionOf(entries.get(0).target().logOffset());
        return new Outgoing.Identity(
                () -> entries.stream()
                        .map(each -> MessageCodec.uniqueKeyOf(each.key()))
                        .toList(),
                needsKeys ? StartPoint.EARLIEST.with(broker.name(), first) : null);
    }

    private Reference referenceTo(List<Entry> entries, String key) {
        List<Reference.Target> targets = new ArrayList<>(entries.size());
        Map<String, Long> bits = new LinkedHashMap<>();
        for (Entry entry : entries) {
            for (QueueName queue : entry.queues()) {
                bits.merge(queue.value(), 1L << targets.size(), (one, other) -> one | other);
            }
            targets.add(entry.target());
        }
        return new Reference(topic() + '.' + MessageCodec.uniqueKeyOf(key), targets, bits);
    }

    /** A new subscription may start at the first message of its queue, and a new connection behind the last. */
    private void announce(Reference reference, Stored stored) {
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

    private void count(Reference reference, List<Message> messages) {
        references.increment();
        dispatched.add(messages.size());
        for (int number = 0; number < messages.size() && tracer.isActive(); number++) {
            tracer.add(TraceStep.ofStored(messages.get(number), reference.idOfPart(number)));
        }
    }

    @Override
    public CompletionStage<Optional<Found>> find(Broker broker, Sought sought) {
        SendAttempts sender =
                new SendAttempts(new OrderedSender.Key(topic(), sought.topic(), sought.publisher()), senders.context());
        return searches.run(() -> sender.find(MessageCodec.uniqueKeyOf(sought.key()), broker))
                .thenCompose(stored -> stored.isEmpty()
                        ? CompletableFuture.completedStage(Optional.<Found>empty())
                        : read(stored.get(), broker))
                .exceptionally(fault -> {
                    if (GatewayException.of(fault).category() == Category.RETRY) {
                        throw GatewayException.of(fault);
                    }
                    LOG.debug("key={} cannot be searched for: {}", sought.key(), fault.toString());
                    return NO_REFERENCE; // the copy makes its own search, and is counted if that is refused
                });
    }

    private CompletionStage<Optional<Found>> read(Stored stored, Broker ofMessage) {
        if (!stored.broker().equals(ofMessage)) {
            return CompletableFuture.completedStage(NO_REFERENCE);
        }
        return senders.context().calls().messageAt(ofMessage, stored.position()).thenCompose(message -> {
            Reference reference = message.map(Reference::decode).orElse(null);
            if (reference == null) {
                return CompletableFuture.completedStage(NO_REFERENCE);
            }
            announce(reference, stored);
            return whenAtSlave(stored)
                    .thenCompose(copied -> senders.dropped().queuesWithout(stored))
                    .thenApply(dropped -> Optional.of(new Found(reference, dropped)));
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
