// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import io.netty.util.concurrent.Future;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RequestHeaders;
import org.apache.rocketmq.mqtt.ds.internal.Allowance;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.admin.ConsumeStats;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the master of one broker for the ends of light queues. A returning fleet asks for several with each device, so
 * callers share a request, which begins after their calls. A few questions in each second go out at once.
 *
 * <p>Owns the waiting names, which the request queues of the {@link Broker} limit. Guarded by this.
 */
final class QueueEnds {

    static final int SINGLE_PER_SECOND = 16;

    private static final Logger LOG = LoggerFactory.getLogger(QueueEnds.class);
    private static final int MOST_NAMES = 500;
    private static final long GATHER_MILLIS = 4;

    /** The gateway's user may get the right, or the broker an upgrade. */
    private static final long REFUSAL_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Broker broker;
    private final BrokerConnections connections;
    private final Function<String, CompletionStage<Long>> single;
    private final Allowance singles;
    private final Map<String, CompletableFuture<Long>> waiting = new LinkedHashMap<>();

    /** Whether a shared request is planned or under way. */
    private boolean isSharing;

    private long refusedUntilNanos;

    /** @param single asks for the end of one queue */
    QueueEnds(Broker broker, BrokerConnections connections, Function<String, CompletionStage<Long>> single) {
        this.broker = broker;
        this.connections = connections;
        this.single = single;
        this.refusedUntilNanos = connections.host.nanos();
        this.singles = new Allowance(SINGLE_PER_SECOND, TimeUnit.SECONDS, connections.host.nanos());
    }

    /** 0 if the queue does not exist. */
    CompletionStage<Long> of(String queue) {
        CompletableFuture<Long> end = null;
        boolean begins = false;
        synchronized (this) {
            if (!goesAlone(queue)) {
                end = waiting.computeIfAbsent(queue, first -> new CompletableFuture<>());
                begins = !isSharing;
                isSharing = true;
            }
        }
        if (begins) {
            askSoon();
        }
        return end == null ? single.apply(queue) : end;
    }

    private boolean goesAlone(String queue) {
        long now = connections.host.nanos();
        return queue.contains(RequestHeaders.TOPIC_SEPARATOR)
                || now - refusedUntilNanos < 0
                || (!isSharing && singles.tryTake(now));
    }

    private void askSoon() {
        try {
            Future<?> _ = connections.pulls.loop().schedule(this::ask, GATHER_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            ask(); // the gateway stops, so the request fails at once
        }
    }

    private void ask() {
        Map<String, CompletableFuture<Long>> asked = take();
        CompletionStage<Map<String, Long>> _ = Stages.invoke(() -> connections.read(
                        broker.master(),
                        broker,
                        RequestCode.GET_CONSUME_STATS,
                        RequestHeaders.consumeStats(List.copyOf(asked.keySet()))))
                .thenApply(this::endsIn)
                .whenComplete((ends, fault) -> {
                    // Callers ask for further queues now, and these join the next request.
                    asked.forEach((queue, end) -> {
                        if (fault != null) {
                            end.completeExceptionally(fault);
                        } else {
                            complete(end, queue, ends);
                        }
                    });
                    if (goesOn()) {
                        askSoon();
                    }
                });
    }

    private synchronized Map<String, CompletableFuture<Long>> take() {
        Map<String, CompletableFuture<Long>> taken = new LinkedHashMap<>();
        Iterator<Map.Entry<String, CompletableFuture<Long>>> all =
                waiting.entrySet().iterator();
        while (all.hasNext() && taken.size() < MOST_NAMES) {
            Map.Entry<String, CompletableFuture<Long>> next = all.next();
            taken.put(next.getKey(), next.getValue());
            all.remove();
        }
        return taken;
    }

    private synchronized boolean goesOn() {
        isSharing = !waiting.isEmpty();
        return isSharing;
    }

    private Map<String, Long> endsIn(RemotingCommand response) {
        Map<String, Long> ends = new HashMap<>();
        if (AsyncRemotingClient.isSuccess(response)) {
            AsyncRemotingClient.body("ends of light queues", response, ConsumeStats.class)
                    .getOffsetTable()
                    .forEach((queue, offsets) -> ends.put(queue.getTopic(), offsets.getBrokerOffset()));
        }
        boolean mayPass = !AsyncRemotingClient.isSuccess(response)
                && AsyncRemotingClient.refusal("", response).category() == Category.RETRY;
        if (ends.isEmpty() && !mayPass) {
            LOG.info(
                    "broker={} does not tell the ends of several light queues at once, so a returning fleet costs it more"
                            + " requests (expected: the rights that bin/mqtt.sh check prints): code {}, {}",
                    broker,
                    response.getCode(),
                    response.getRemark());
            synchronized (this) {
                refusedUntilNanos = connections.host.nanos() + REFUSAL_NANOS;
            }
        }
        return ends;
    }

    /** A name that the answer lacks is unknown, not empty: RocketMQ 4.9 answers with success and no names. */
    private void complete(CompletableFuture<Long> end, String queue, Map<String, Long> ends) {
        Long told = ends.get(queue);
        if (told != null) {
            end.complete(told);
            return;
        }
        CompletionStage<Long> _ = single.apply(queue).whenComplete((found, fault) -> {
            if (fault == null) {
                end.complete(found);
            } else {
                end.completeExceptionally(fault);
            }
        });
    }
}
