// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.sysflag.PullSysFlag;
import org.apache.rocketmq.filter.expression.MQFilterException;
import org.apache.rocketmq.remoting.protocol.ResponseCode;

/** Answers and holds the pulls of one process: see {@code PullMessageProcessor} and {@code PullRequestHoldService}. */
final class Pulls {
    private static final int MOST_MESSAGES = 32;
    private static final int MOST_BYTES = 256 << 10;
    private static final int MOST_SCANNED = 800;

    private final BrokerProcess broker;
    private final Map<QueueKey, List<Pull>> held = new LinkedHashMap<>();

    private record Pull(
            Request request, QueueKey queue, long offset, Predicate<StoredMessage> filter, long untilNanos) {}

    Pulls(BrokerProcess broker) {
        this.broker = broker;
    }

    void pull(Request request) {
        QueueKey queue = request.queue();
        int queues = broker.server.queuesOf(queue.topic());
        boolean isSql = "SQL92".equals(request.fields().get("expressionType"));
        if (queues == 0) {
            request.refuseTopic(queue.topic());
        } else if (queue.id() < 0 || queue.id() >= queues) {
            request.refuse(broker.invalidParameter(), "queueId[" + queue.id() + "] is illegal");
        } else if (isSql && !broker.setup.filtersByProperty()) {
            request.refuse(
                    ResponseCode.SYSTEM_ERROR, "The broker does not support consumer to filter message by SQL92");
        } else {
            try {
                start(request, queue, isSql ? PropertyFilter.parse(request.text("subscription")) : any -> true);
            } catch (MQFilterException e) {
                throw new IllegalArgumentException("a broker would silently ignore this filter", e);
            }
        }
    }

    private void start(Request request, QueueKey queue, Predicate<StoredMessage> filter) {
        long until = broker.nanos() + TimeUnit.MILLISECONDS.toNanos(request.number("suspendTimeoutMillis"));
        Pull pull = new Pull(request, queue, request.number("queueOffset"), filter, until);
        if (!PullSysFlag.hasSuspendFlag((int) request.number("sysFlag"))
                || pull.offset() != broker.index.open(queue).end()) {
            answer(pull);
        } else if (!broker.group.suffers(BrokerFault.MISSED_WAKE_UPS)) {
            hold(pull);
        } else if (!queue.isLight() || broker.random.nextInt(8) > 0) {
            // A message can arrive between the read and the hold. LmqPullRequestHoldService can also drop a pull.
            broker.after(broker.upToMicros(500_000), () -> hold(pull));
        }
    }

    private void hold(Pull pull) {
        held.computeIfAbsent(pull.queue(), first -> new ArrayList<>()).add(pull);
    }

    void arrived(QueueKey queue, StoredMessage message) {
        if (broker.isMaster() || broker.setup.isV5()) {
            wake(queue, pull -> pull.filter().test(message));
        }
    }

    /** The broker does this every five seconds. */
    void checkHeld() {
        List.copyOf(held.keySet()).forEach(queue -> wake(queue, any -> true));
    }

    private void wake(QueueKey queue, Predicate<Pull> matches) {
        for (Pull pull : Objects.requireNonNullElse(held.remove(queue), List.<Pull>of())) {
            if (pull.untilNanos() <= broker.nanos()
                    || (broker.index.open(queue).end() > pull.offset() && matches.test(pull))) {
                broker.after(broker.upToMicros(200), () -> answer(pull));
            } else {
                hold(pull);
            }
        }
    }

    private void answer(Pull pull) {
        QueueEntries queue = broker.index.open(pull.queue());
        List<StoredMessage> found = new ArrayList<>();
        long next = pull.offset();
        int code;
        if (next == queue.end()) {
            code = ResponseCode.PULL_NOT_FOUND;
        } else if (next < queue.first || next > queue.end()) {
            code = broker.isMaster() ? ResponseCode.PULL_OFFSET_MOVED : ResponseCode.PULL_RETRY_IMMEDIATELY;
            next = !broker.isMaster() ? next : next < queue.first ? queue.first : queue.end();
        } else {
            next = read(pull, queue, found);
            code = found.isEmpty() ? ResponseCode.PULL_RETRY_IMMEDIATELY : ResponseCode.SUCCESS;
        }
        pull.request()
                .answer(
                        code,
                        found.isEmpty() ? null : StoredMessage.encode(found),
                        "nextBeginOffset",
                        next,
                        "minOffset",
                        queue.first,
                        "maxOffset",
                        queue.end(),
                        "suggestWhichBrokerId",
                        MixAll.MASTER_ID);
    }

    /** Returns the next offset. */
    private static long read(Pull pull, QueueEntries queue, List<StoredMessage> found) {
        long wanted = pull.request().number("maxMsgNums");
        long end = Math.min(queue.end(), pull.offset() + Math.max(MOST_SCANNED, wanted));
        long next = pull.offset();
        for (int bytes = 0; next < end; next++) {
            StoredMessage message = queue.get(next);
            if (!found.isEmpty()
                    && (found.size() >= Math.min(wanted, MOST_MESSAGES) || bytes + message.size() > MOST_BYTES)) {
                break;
            }
            if (pull.filter().test(message)) {
                found.add(message);
                bytes += message.size();
            }
        }
        return next;
    }
}
