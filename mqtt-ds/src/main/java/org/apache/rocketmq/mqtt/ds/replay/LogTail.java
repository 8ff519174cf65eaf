// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.replay;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayPosition;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.topic.FilterIndex;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.jspecify.annotations.Nullable;

/** Reads the new messages of a parent topic at one broker, once for all replays that have had the old ones. */
final class LogTail {
    /** Each round asks all queues, so messages gather between the rounds. */
    private static final long GATHER_MILLIS = 20;

    private static final long HOLD_MILLIS = 15_000;

    /** A broker can miss a message that arrives while it begins to hold a pull. */
    private static final long RECHECK_MILLIS = 200;

    private final ReplayContext context;
    private final TopicHistory history;
    private final Broker broker;
    private final FilterIndex filters = new FilterIndex();
    private final Map<TopicFilter, List<BrokerReplay>> readers = new HashMap<>();
    private final Set<QueueScan> held = new HashSet<>();
    private TopicScan scan;

    /** Messages before it are not passed on. */
    private long start;

    private long reached;

    /** The log position behind the messages that the queues had when the tail began; -1 until these are read. */
    private long backlogEnd = -1;

    private boolean isBusy;
    private boolean hasNews;
    private int failures;
    private @Nullable String problem;

    LogTail(ReplayContext context, TopicHistory history, Broker broker, long from) {
        this.context = context;
        this.history = history;
        this.broker = broker;
        this.reached = from;
        this.scan = newScan();
    }

    private TopicScan newScan() {
        start = reached;
        return new TopicScan(
                context, history, broker, ReplayPosition.since(0).with(broker.name(), start), topic -> true);
    }

    /** The readers were given all messages before this log position, and get those behind it. */
    long reached() {
        return reached;
    }

    /** A tail begins near the end of the queues, so its first messages can be old ones. */
    boolean hasBacklog() {
        return backlogEnd < 0 || reached < backlogEnd;
    }

    @Nullable
    String problem() {
        return problem;
    }

    void add(BrokerReplay reader) {
        filters.add(reader.topics());
        readers.computeIfAbsent(reader.topics(), first -> new ArrayList<>(1)).add(reader);
        if (readers.size() == 1) {
            wake();
        }
    }

    void remove(BrokerReplay reader) {
        filters.remove(reader.topics());
        readers.computeIfPresent(reader.topics(), (topics, all) -> all.remove(reader) && all.isEmpty() ? null : all);
    }

    boolean isUnused() {
        return readers.isEmpty();
    }

    /** The queues may have new messages. */
    void wake() {
        hasNews = true;
        if (!isBusy) {
            round();
        }
    }

    private void round() {
        isBusy = !isUnused();
        if (!isBusy) {
            return;
        }
        if (scan.isOutdated()) {
            scan = newScan();
            if (hasBacklog()) {
                // The new scan may read a slave that lags, or a log that was cut. It would never reach the old end, and
                // the other brokers of each replay would wait for it.
                // (LogTailTest#theBacklogEndsAlthoughTheBrokerHasLostItsLastMessage)
                backlogEnd = -1;
            }
        }
        hasNews = false;
        CompletionStage<Integer> _ = scan.step(true).whenComplete(this::stepped);
    }

    private void stepped(@Nullable Integer examined, @Nullable Throwable fault) {
        problem = fault == null ? null : GatewayException.plainText(fault);
        if (fault != null || scan.isOutdated()) {
            context.after(ReplayContext.RETRIES.pauseMillis(failures++), this::round);
            if (hasBacklog()) {
                allReaders().forEach(BrokerReplay::newAdded); // other brokers need not wait for this one
            }
            return;
        }
        failures = 0;
        passOn();
        if (scan.queues().stream().anyMatch(queue -> queue.backlog() > 0) && !scan.isNearEnd()) {
            round();
        } else if (hasNews || !scan.isAtEnd() || !Integer.valueOf(0).equals(examined)) {
            context.after(GATHER_MILLIS, this::round);
        } else {
            isBusy = false;
            awaitNews();
        }
    }

    private void passOn() {
        Set<BrokerReplay> served = new LinkedHashSet<>();
        for (LogEntry next = scan.poll(); next != null; next = scan.poll()) {
            LogEntry entry = next;
            if (entry.position() >= start) {
                filters.match(entry.topic(), filter -> {
                    for (BrokerReplay reader : readers.getOrDefault(filter, List.of())) {
                        reader.addNew(entry);
                        served.add(reader);
                    }
                });
            }
        }
        boolean hadBacklog = hasBacklog();
        if (backlogEnd < 0 && scan.queues().stream().allMatch(queue -> queue.backlog() <= queue.added)) {
            backlogEnd = scan.horizon();
        }
        reached = Math.max(reached, scan.reached());
        (hadBacklog && !hasBacklog() ? allReaders() : served).forEach(BrokerReplay::newAdded);
    }

    private List<BrokerReplay> allReaders() {
        return readers.values().stream().flatMap(List::stream).toList();
    }

    private void awaitNews() {
        List<QueueScan> unheld = scan.queues().stream()
                .filter(queue -> history.isListed(queue.queue) && held.add(queue))
                .toList();
        for (QueueScan queue : unheld) {
            CompletionStage<PullResponse> _ = queue.awaitNext(HOLD_MILLIS)
                    .whenCompleteAsync((pulled, fault) -> answered(queue, pulled), context.thread);
        }
        if (!unheld.isEmpty()) {
            context.after(RECHECK_MILLIS, this::wake);
        }
    }

    /** @param pulled null after a failure, which the next round reports if it lasts */
    private void answered(QueueScan queue, @Nullable PullResponse pulled) {
        if (pulled != null
                && !pulled.messages().isEmpty()
                && !scan.isOutdated()
                && scan.queues().contains(queue)) {
            held.remove(queue);
            queue.saw(pulled);
            scan.raiseHorizon(queue.seenTo);
            wake();
        } else { // a server that does not hold pulls must not be asked without a pause
            context.after(RECHECK_MILLIS, () -> {
                held.remove(queue);
                wake();
            });
        }
    }
}
