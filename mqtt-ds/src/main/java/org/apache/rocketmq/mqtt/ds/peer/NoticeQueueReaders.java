// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.Backoff;
import org.apache.rocketmq.mqtt.common.internal.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler.RepeatingTask;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.pull.ConsumeQueue;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads this node's light queue at every broker ever listed, as soon as there is another gateway. */
public final class NoticeQueueReaders implements AutoCloseable {

    private final Nodes nodes;
    private final QueueName name;
    private final Cluster cluster;
    private final Duration pullHold;
    private final ArrivalExchange arrivals;
    private final Scheduler scheduler;
    private final Map<Broker, Reader> readers = new ConcurrentHashMap<>();
    private volatile @Nullable RepeatingTask refreshing;

    public NoticeQueueReaders(
            Nodes nodes, Duration pullHold, Cluster cluster, ArrivalExchange arrivals, Scheduler scheduler) {
        this.nodes = nodes;
        this.name = LmqNames.ofNodeQueue(nodes.self());
        this.pullHold = pullHold;
        this.cluster = cluster;
        this.arrivals = arrivals;
        this.scheduler = scheduler;
    }

    public void start(Duration refreshInterval) {
        refreshing = scheduler.every(refreshInterval.toMillis(), this::readNewBrokers);
        nodes.listen(this::readNewBrokers);
    }

    private void readNewBrokers() {
        if (readers.isEmpty() && nodes.living().size() == 1) {
            return; // reading would create a queue that counts against the brokers' limit
        }
        for (Broker broker : cluster.brokers()) {
            Reader fresh = reader(broker);
            if (readers.putIfAbsent(broker, fresh) == null) {
                fresh.step();
            }
        }
    }

    private Reader reader(Broker broker) {
        QueueAddress queue = QueueAddress.ofLightQueue(broker, name.value());
        return new Reader(
                queue,
                ConsumeQueue.at(cluster.calls(), pullHold.toMillis()).apply(queue),
                scheduler,
                notices -> arrivals.receive(broker.name(), notices),
                arrivals::countInvalid);
    }

    @Override
    public void close() {
        RepeatingTask task = refreshing;
        if (task != null) {
            task.stop();
        }
        readers.values().forEach(Reader::close);
    }

    /**
     * Reads this node's light queue at one broker, where other gateways store notices while the link is down. Starts at
     * the end: after a restart, clients read their queues in any case. One step runs at a time and owns the state.
     */
    static final class Reader {

        private static final Logger LOG = LoggerFactory.getLogger(NoticeQueueReaders.class);
        private static final int MAX_MESSAGES_PER_PULL = 32;
        private static final long UNKNOWN = -1;
        private static final Backoff RETRIES = new Backoff(100, 5_000);

        private final QueueAddress queue;
        private final ConsumeQueue source;
        private final Scheduler scheduler;
        private final Consumer<Payload> receiver;
        private final Runnable onInvalid;
        private volatile boolean closed;
        private long offset = UNKNOWN;
        private int failures;

        /** @param onInvalid is called for each message that cannot be handled */
        Reader(
                QueueAddress queue,
                ConsumeQueue source,
                Scheduler scheduler,
                Consumer<Payload> receiver,
                Runnable onInvalid) {
            this.queue = queue;
            this.source = source;
            this.scheduler = scheduler;
            this.receiver = receiver;
            this.onInvalid = onInvalid;
        }

        void step() {
            if (closed) {
                return;
            }
            if (offset == UNKNOWN) {
                source.end()
                        .thenAccept(end -> {
                            offset = end;
                            step();
                        })
                        .exceptionally(this::pauseAfter);
            } else {
                source.pull(PullFilter.ALL, offset, MAX_MESSAGES_PER_PULL)
                        .thenAccept(this::handle)
                        .exceptionally(this::pauseAfter);
            }
        }

        private void handle(PullResponse response) {
            boolean isNothingNew = response.outcome() == PullResponse.Outcome.NOTHING_NEW;
            if (!isNothingNew && response.next() == offset) {
                throw new GatewayException(Category.RETRY, queue.broker() + " returned no messages and no next offset");
            }
            failures = 0;
            response.messages().forEach(this::handle);
            if (!isNothingNew) {
                offset = response.next();
            }
            step();
        }

        /** Skips a message that fails, so that it does not block the others. */
        private void handle(MessageExt stored) {
            try {
                Message message = MessageCodec.decode(stored);
                if (message != null) {
                    receiver.accept(message.payload());
                    return;
                }
                LOG.warn("queue={} msgId={} has no arrival notices", queue, stored.getMsgId());
            } catch (RuntimeException e) {
                LOG.error("queue={} msgId={} cannot be handled", queue, stored.getMsgId(), e);
            }
            onInvalid.run();
        }

        private @Nullable Void pauseAfter(Throwable fault) {
            LOG.debug(
                    "queue={} pull failed, retry in {} ms: {}", queue, RETRIES.pauseMillis(failures), fault.toString());
            scheduler.after(RETRIES.pauseMillis(failures++), this::step);
            return null;
        }

        void close() {
            closed = true;
        }
    }
}
