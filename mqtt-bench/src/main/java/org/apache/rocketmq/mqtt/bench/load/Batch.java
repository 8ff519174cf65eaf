// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import io.netty.buffer.ByteBuf;
import java.util.concurrent.atomic.LongAdder;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/** Messages of QoS 1 that are published as fast as possible, without a subscriber. Belongs to the thread of the scenario. */
final class Batch implements ClientObserver, AutoCloseable {
    private final Topology topology;
    private final LoadClients clients;
    private final int quietSeconds;
    private final int eachTopic;
    private final LongAdder answers = new LongAdder();

    /** Connects the publishers. */
    Batch(Options options, MqttServers servers, String prefix, int topics) {
        this.topology = Topology.of(prefix, topics, Math.min(topics, options.number("pubs")), 0, false, 1, 1);
        this.clients = LoadClients.open(options, topology, LoadClients.factory(servers, options.number("inflight")));
        this.quietSeconds = options.number("drain");
        this.eachTopic = (options.number("messages") + topics - 1) / topics;
        clients.observe(this);
    }

    /** At least {@code --messages}, and the same number for each topic. */
    long size() {
        return (long) eachTopic * topology.topics().size();
    }

    /** Readers must get the messages of each publisher in order, also across its topics. */
    void orderByPublisher() {
        for (int flow = 0; flow < topology.topics().size(); flow++) {
            clients.checker()
                    .orderAcrossTopics(flow, topology.topics().get(flow).publisher());
        }
    }

    /** @return acknowledgements per second */
    double publish() {
        long start = System.nanoTime();
        clients.publishToEachTopic(eachTopic);
        if (!Pacer.await(quietSeconds, answers::sum, () -> answers.sum() >= size())) {
            throw new IllegalStateException(answers + " of " + size() + " messages were acknowledged");
        }
        return size() * 1e9 / (System.nanoTime() - start);
    }

    @Override
    public void message(String client, String event, Stamp stamp) {
        if (event.equals("acknowledged")) {
            answers.increment();
        }
    }

    @Override
    public void connection(String client, String event, Object... details) {
        if (event.equals("withdrawn")) {
            answers.increment();
        }
    }

    /** Something that must get each message once, with this QoS. */
    Reader addReader(int qos) {
        DeliveryChecker.Receiver receiver = clients.checker().addReceiver("reader", false);
        for (int flow = 0; flow < topology.topics().size(); flow++) {
            receiver.expectAll(flow, qos);
        }
        return new Reader(receiver);
    }

    /** Told by one other thread. */
    final class Reader {
        private final DeliveryChecker.Receiver receiver;
        private final LongAdder arrived = new LongAdder();
        private volatile long lastNanos;

        private Reader(DeliveryChecker.Receiver receiver) {
            this.receiver = receiver;
        }

        void arrived(ByteBuf payload, int qos) {
            if (payload.readableBytes() < Stamp.BYTES) {
                clients.checker().foreign();
                return;
            }
            Stamp stamp = Stamp.read(payload);
            if (receiver.arrived(stamp.flow(), stamp.sequence(), qos, false)) {
                lastNanos = System.nanoTime();
                arrived.increment();
            }
        }

        /** Waits for all messages, and returns when the last one arrived. Their absence is a fault. */
        long awaitAll(Report report) {
            boolean _ = Pacer.await(quietSeconds, arrived::sum, () -> arrived.sum() >= size());
            report.faultIf(size() - arrived.sum(), "messages did not arrive in time");
            return lastNanos;
        }
    }

    /** Adds all faults. */
    void describe(String name, Report report) {
        Report own = new Report(name);
        clients.describe(own);
        own.faultIf(clients.checker().repeats(), "messages delivered twice");
        own.faults().forEach(fault -> report.fault(name + ": " + fault));
    }

    @Override
    public void close() {
        clients.close();
    }
}
