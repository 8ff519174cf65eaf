// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.fetch.RecentBursts;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.RouteRequest;

/** The way of publications to the brokers, in which those of each publisher keep their order. Any thread. */
record Pipeline(
        Senders senders, ReferenceWriter references, BurstWriter bursts, LoopWorkers<ClientId, Publication> sequences) {
    static Pipeline of(Senders senders, RecentBursts recent, Meters meters) {
        ReferenceWriter references = new ReferenceWriter(senders, recent, meters.counter("mqtt_store_references"));
        BurstWriter bursts = new BurstWriter(references, meters);
        SharedBursts shared = new SharedBursts(senders, bursts, meters);
        return new Pipeline(
                senders,
                references,
                bursts,
                new LoopWorkers<>((key, all) -> new PublisherSequence(key, senders, bursts, shared, all)));
    }

    void storeInOrder(Publication publication) {
        ClientId publisher = publication.message().publisher();
        // A message without subscribers needs no order across topics. But if earlier messages wait in the sequence, it
        // goes there too: it would reach the sender of its topic before them.
        // (PublisherSequenceTest#aMessageWithoutSubscribersDoesNotOvertakeOneOfItsTopicThatWaits_MQTT_4_6_0_5)
        if (publisher == null || (!publication.hasSubscribers() && !sequences.has(publisher))) {
            storeAtOnce(publication);
            return;
        }
        senders.searchEarly(publication.original());
        sequences.add(publisher, publication);
    }

    /** Keeps only the order of the message's sender. */
    void storeAtOnce(Publication publication) {
        if (!publication.failIfWithdrawn()) {
            senders.store(publication).whenComplete((stored, fault) -> publication.finish(fault));
        }
    }

    /**
     * Stores a lost message again, or a copy if only its entry is lost. It needs no search: readers skip it by its key if
     * the broker has it after all, or if its publisher has repeated it.
     *
     * @param insists whether it goes to that broker also while new messages avoid it
     */
    CompletionStage<Void> restore(MessageSpare spare, Broker broker, boolean insists) {
        Message message = spare.lostAt(broker);
        SenderKey sender = spare.isKeptAt(broker) ? senders.senderOfCopies(message) : spare.sender();
        boolean isForServices = spare.own().isEmpty() && !senders.settings().isDispatchTopic(sender.parent());
        MessageCodec.Encoded encoded =
                isForServices ? senders.encodeForServices(message, spare.queues()) : senders.encode(message);
        encoded.keepKey(spare.key());
        encoded.properties().putAll(spare.own());
        Publication.Send send = senders.prepare(sender, encoded, spare.queues(), null);
        send.outgoing()
                .identify(Outgoing.Identity.of(spare.key(), StartPoint.EARLIEST.with(broker.name(), spare.position())));
        direct(send, broker, insists);
        Publication again = Publication.alone(message, send, spare.own());
        if (spare.own().isEmpty()) {
            storeInOrder(again);
        } else {
            storeAtOnce(again); // a reference would not show its properties to readers
        }
        return again.done();
    }

    /** The same for a route request. */
    CompletionStage<Void> restore(RequestSpare spare, Broker broker, boolean insists) {
        RouteRequest request = spare.lostAt(broker);
        MessageCodec.Encoded encoded = senders.encode(request.message());
        encoded.keepKey(spare.key());
        Publication.Send send = senders.prepare(spare.sender(), encoded, List.of(), null);
        direct(send, broker, insists);
        return senders.storeRequest(request, send);
    }

    private static void direct(Publication.Send send, Broker broker, boolean insists) {
        if (insists) {
            send.outgoing().insistOn(broker);
        }
        send.outgoing().allowWithoutSlave(); // it is acknowledged already
    }
}
