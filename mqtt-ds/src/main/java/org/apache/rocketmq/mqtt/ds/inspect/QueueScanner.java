// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCount;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogQuery;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogTally;
import org.apache.rocketmq.mqtt.common.internal.backlog.QueueTally;
import org.apache.rocketmq.mqtt.common.internal.backlog.UnreadQueue;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch;
import org.apache.rocketmq.mqtt.ds.bucket.BucketUse;
import org.apache.rocketmq.mqtt.ds.bucket.LightQueue;
import org.apache.rocketmq.mqtt.ds.inspect.QueuePages.Page;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows the entries of light queues to a {@link BacklogTally}, from the oldest one on, as far as the effort of the count and
 * the {@link CountAllowance} of each broker go. The thread {@code mqtt-count} owns all state; any thread may start a count.
 */
public final class QueueScanner {

    private static final Logger LOG = LoggerFactory.getLogger(QueueScanner.class);

    /** Of one session. Each takes requests to all brokers. */
    private static final int MOST_QUEUES = 1_024;

    /** These need no allowance, so that long backlogs do not hide the short ones of other sessions. */
    private static final int FIRST_PULLS = 2;

    private final Cluster cluster;
    private final BucketUse buckets;
    private final Host host;
    private final Executor thread;
    private final QueuePages pages;
    private final Map<String, CountAllowance> allowances = new HashMap<>();

    /** @param fault of a broker that did not answer; null if all did */
    record Result(BacklogCount count, @Nullable Throwable fault) {}

    public QueueScanner(Cluster cluster, BucketUse buckets) {
        this.cluster = cluster;
        this.buckets = buckets;
        host = cluster.host();
        thread = host.newPool("mqtt-count", 1, Integer.MAX_VALUE);
        pages = new QueuePages(cluster.calls(), thread);
    }

    CompletionStage<Result> count(BacklogQuery query, Collection<Broker> brokers, BacklogCounter.Effort effort) {
        return Stages.start(() -> new Counting(query, effort).run(brokers), thread);
    }

    /** One count. It ends when all its scans have ended, or its time is over. */
    private final class Counting {

        private final BacklogQuery query;
        private final BacklogCounter.Effort effort;
        private final BacklogTally tally;
        private final List<Scan> scans = new ArrayList<>();
        private long pullsLeft;
        private boolean isOver;
        private @Nullable Throwable fault;

        Counting(BacklogQuery query, BacklogCounter.Effort effort) {
            this.query = query;
            this.effort = effort;
            tally = new BacklogTally(query);
            pullsLeft = effort.pulls;
        }

        CompletionStage<Result> run(Collection<Broker> brokers) {
            List<CompletionStage<Void>> all = brokers.stream().map(this::runAt).toList();
            return host.within(effort.time, Stages.all(all)).handleAsync((done, cause) -> finish(cause), thread);
        }

        /** The tally must know first which queues have entries. */
        private CompletionStage<Void> runAt(Broker broker) {
            List<Scan> atBroker = query.queues().stream()
                    .map(unread -> new Scan(this, unread, broker))
                    .toList();
            scans.addAll(atBroker);
            return Stages.all(atBroker.stream()
                            .limit(MOST_QUEUES)
                            .map(Scan::locate)
                            .toList())
                    .thenCompose(located ->
                            Stages.all(atBroker.stream().map(Scan::read).toList()));
        }

        private Result finish(@Nullable Throwable cause) {
            if (cause != null && !(Stages.causeOf(cause) instanceof TimeoutException)) {
                LOG.error("a count of waiting messages has failed, and gives a lower bound", cause);
            }
            isOver = true;
            scans.forEach(Scan::finish);
            Throwable silence = scans.stream()
                    .filter(scan -> !scan.isLocated)
                    .findFirst()
                    .map(scan -> BrokerQuestion.noAnswer(scan.broker, null))
                    .orElse(null);
            return new Result(tally.result(), fault == null ? silence : fault);
        }
    }

    /** Reads one light queue at one broker. */
    private final class Scan {

        private final Counting counting;
        private final UnreadQueue unread;
        private final Broker broker;
        private final LightQueue queue;
        private final QueueTally tally;
        private final CountAllowance allowance;
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private boolean isLocated;
        private long offset;
        private long end;
        private int pulls;

        Scan(Counting counting, UnreadQueue unread, Broker broker) {
            this.counting = counting;
            this.unread = unread;
            this.broker = broker;
            queue = new LightQueue(cluster.calls(), buckets, broker, unread.queue(), (part, at, response) -> {});
            tally = counting.tally.of(unread, broker.name());
            allowance = allowances.computeIfAbsent(broker.name(), first -> new CountAllowance(host::nanos));
        }

        CompletionStage<Boolean> locate() {
            return counting.effort == BacklogCounter.Effort.BACKGROUND && !allowance.permits(counting.effort)
                    ? CompletableFuture.completedStage(false)
                    : request(() -> locate(unread.from(broker.name())).thenCompose(this::findEnd));
        }

        CompletionStage<Void> read() {
            proceed(isLocated);
            return ended;
        }

        /** A search takes about two pulls for each doubling of its distance from the end. */
        private CompletionStage<QueueOffsetSearch.Found> locate(long position) {
            return queue.locate(position)
                    .thenApplyAsync(
                            found -> {
                                long distance = Math.max(0, found.end() - found.offset());
                                allowance.spend(2L * (Long.SIZE - Long.numberOfLeadingZeros(distance)));
                                return found;
                            },
                            thread);
        }

        /** The entry at the position of an unbinding may begin before it. */
        private CompletionStage<Boolean> findEnd(QueueOffsetSearch.Found first) {
            long until = unread.until(broker.name());
            CompletionStage<Long> last = until == Long.MAX_VALUE || first.isAtEnd()
                    ? CompletableFuture.completedStage(first.end())
                    : locate(until).thenApply(found -> Math.min(first.end(), found.offset() + 1));
            return last.thenApply(found -> {
                offset = first.offset();
                end = found;
                isLocated = true;
                if (offset < end) {
                    tally.expectMessages();
                }
                return true;
            });
        }

        /**
         * Never fails.
         *
         * @param step runs and completes on the thread of the scanner; its result is whether the scan has advanced
         */
        private CompletionStage<Boolean> request(Supplier<CompletionStage<Boolean>> step) {
            Supplier<CompletionStage<Boolean>> unlessOver =
                    () -> counting.isOver ? CompletableFuture.completedStage(false) : BrokerQuestion.ask(broker, step);
            return allowance
                    .requests
                    .run(() -> Stages.start(unlessOver, thread))
                    .handleAsync((hasAdvanced, fault) -> fault == null ? hasAdvanced : failed(fault), thread);
        }

        private boolean failed(Throwable fault) {
            LOG.debug("queue={} is not counted completely", queue, fault);
            counting.fault = Stages.causeOf(fault);
            return false;
        }

        private void proceed(boolean hasAdvanced) {
            while (hasAdvanced && !counting.isOver && offset < end) {
                Page known = known();
                if (known == null && mayPull()) {
                    CompletionStage<Void> _ = request(this::pull)
                            .thenAccept(this::proceed)
                            .exceptionally(fault -> {
                                ended.completeExceptionally(fault);
                                return null;
                            });
                    return;
                }
                Page page = known == null ? pages.summary(queue, offset) : known;
                if (page == null) {
                    break;
                }
                add(page);
            }
            ended.complete(null);
        }

        /** The next page, if it is in memory as exactly as the tally needs it. */
        private @Nullable Page known() {
            Page summary = pages.summary(queue, offset);
            Page page = isEnough(summary) ? summary : pages.details(queue, offset);
            return isEnough(page) ? page : null;
        }

        private boolean isEnough(@Nullable Page page) {
            return page != null && page.runs().stream().noneMatch(tally::needsMoreOf);
        }

        private boolean mayPull() {
            boolean isFirst = pulls < FIRST_PULLS && counting.effort != BacklogCounter.Effort.BACKGROUND;
            return counting.pullsLeft > 0 && (isFirst || allowance.permits(counting.effort));
        }

        /** Another count may have read the page, or used the allowance, while this request has waited. */
        private CompletionStage<Boolean> pull() {
            if (known() != null || !mayPull()) {
                return CompletableFuture.completedStage(true);
            }
            pulls++;
            spend(1);
            return pages.read(queue, offset, tally::needsMoreOf)
                    .thenApplyAsync(
                            page -> {
                                spend(page.cost() - 1);
                                boolean advances = page.next() > offset && !counting.isOver;
                                if (advances) {
                                    add(page);
                                }
                                return advances;
                            },
                            thread);
        }

        private void spend(long cost) {
            counting.pullsLeft -= cost;
            allowance.spend(cost);
        }

        private void add(Page page) {
            page.runs().forEach(tally::add);
            offset = page.next();
        }

        void finish() {
            if (!isLocated || offset < end || !broker.hasMaster()) { // a slave may lack the newest entries
                tally.leaveOut(queue.mayHaveEntriesOfOthers() ? 0 : Math.max(0, end - offset));
            }
        }
    }
}
