// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;

/** The threads for sends of one process, with their queue and RocketMQ's {@code BrokerFastFailure}. */
final class SendQueue {
    private static final long LONGEST_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long PAGE_CACHE_BUSY_MILLIS = 1_000;

    private final BrokerProcess broker;
    private final Sends sends;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private int busyThreads;
    private long lockedNanos;

    private record Waiting(Request request, long sinceNanos) {}

    SendQueue(BrokerProcess broker) {
        this.broker = broker;
        this.sends = new Sends(broker);
    }

    void add(Request request) {
        if (request.code() != RequestCode.RECALL_MESSAGE && rejects()) {
            request.refuse(ResponseCode.SYSTEM_BUSY, "[REJECTREQUEST]system busy");
            return;
        }
        waiting.add(new Waiting(request, broker.nanos()));
        work();
        if (!waiting.isEmpty() && !broker.setup.keepsOrder()) {
            broker.after(LONGEST_WAIT_NANOS + TimeUnit.MILLISECONDS.toNanos(10), this::refuseLate);
        }
    }

    private boolean rejects() {
        boolean isBusy = lockedMillis() > PAGE_CACHE_BUSY_MILLIS
                || (broker.group.suffers(BrokerFault.BUSY) && broker.random.nextBoolean());
        return (broker.setup.isV5() && !broker.isMaster()) || (isBusy && !broker.setup.keepsOrder());
    }

    private void refuseLate() {
        while (!waiting.isEmpty() && broker.nanos() - waiting.element().sinceNanos() >= LONGEST_WAIT_NANOS) {
            waiting.remove().request().refuse(ResponseCode.SYSTEM_BUSY, "[TIMEOUT_CLEAN_QUEUE]broker busy");
        }
    }

    private void work() {
        while (busyThreads < broker.setup.sendThreads() && !waiting.isEmpty()) {
            Request request = waiting.remove().request();
            if (request.code() == RequestCode.RECALL_MESSAGE) {
                request.refuse(ResponseCode.NO_PERMISSION, "recall failed");
                continue;
            }
            if (busyThreads++ == 0) {
                lockedNanos = broker.nanos();
            }
            broker.after(broker.group.remaining(BrokerFault.SLOW_SENDS) + broker.upToMicros(200), () -> {
                sends.store(request);
                lockedNanos = broker.nanos();
                busyThreads--;
                work();
            });
        }
    }

    int size() {
        return waiting.size();
    }

    long oldestMillis() {
        return waiting.isEmpty()
                ? 0
                : TimeUnit.NANOSECONDS.toMillis(
                        broker.nanos() - waiting.element().sinceNanos());
    }

    /** For how long one send has had the lock of the commit log. */
    long lockedMillis() {
        return busyThreads == 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(broker.nanos() - lockedNanos);
    }
}
