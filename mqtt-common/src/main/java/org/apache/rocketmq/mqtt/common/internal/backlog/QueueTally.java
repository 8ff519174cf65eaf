// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.backlog;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRule;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRule.Verdict;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRun;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Counts the messages that wait in one light queue at one broker, as it is shown them. One thread at a time; ends with its
 * {@link BacklogTally}.
 */
public final class QueueTally {

    /** The delivery keeps at least so many topics of {@code backlogLatestOnly} apart. */
    private static final int MOST_TOPICS = 4_096;

    private final BacklogQuery query;
    private final UnreadQueue unread;
    private final String broker;
    private final long[] sent;
    private final long[] repeated;
    private final MessageRule rule;
    private final QueueLimits limits;
    /** Null unless another queue of the session can have the same messages. */
    private final @Nullable Overlap overlap;

    // The messages that the session takes, unless newer ones displace them.
    private long taken;
    private long unlimited;
    private final Map<FilterLimits.Rule, Long> byRule = new HashMap<>();
    private final Set<TopicName> latestOnly = new HashSet<>();

    private long doubtful;
    private long oldestAtMillis;
    private long unseenEntries;
    private boolean isOpen;

    QueueTally(BacklogQuery query, UnreadQueue unread, String broker, @Nullable Overlap overlap) {
        this.query = query;
        this.unread = unread;
        this.broker = broker;
        this.overlap = overlap;
        sent = unread.position().earlyAt(broker).stream()
                .mapToLong(Long::longValue)
                .sorted()
                .toArray();
        repeated = unread.repeatedAt(broker).sorted().toArray();
        limits = new QueueLimits(query.limits(), unread.filter(), query.nowMillis());
        rule = unread.rule().and(MessageRule.unexpiredAt(query.nowMillis())).and(limits::testAge);
    }

    /** The queue has entries to add. To be called before any queue of the broker adds runs of several messages. */
    public void expectMessages() {
        if (overlap != null) {
            overlap.expectQueue();
        }
    }

    /** Whether the count is more exact with each message of a run, or with the head of a message from a burst. */
    public boolean needsMoreOf(MessageRun run) {
        Verdict verdict = run.head() == null ? test(run) : Verdict.OMITTED;
        return verdict == Verdict.OPEN
                || (verdict == Verdict.TAKEN && limits.needTopics())
                || (verdict != Verdict.OMITTED && run.messages() > 1 && overlap != null && overlap.needsPositions());
    }

    /** Each message may be added once. */
    public void add(MessageRun run) {
        Verdict verdict = test(run);
        if (verdict == Verdict.OMITTED) {
            return;
        }
        oldestAtMillis = oldestAtMillis == 0 ? run.firstStoredAt() : Math.min(oldestAtMillis, run.firstStoredAt());
        boolean isCertain = verdict == Verdict.TAKEN && take(run);
        taken += isCertain ? run.messages() : 0;
        doubtful += isCertain ? 0 : run.messages();
        if (overlap != null) {
            overlap.add(run, isCertain);
        }
    }

    /** There may be further messages. */
    public void leaveOut(long knownEntries) {
        isOpen = true;
        unseenEntries += knownEntries;
    }

    private Verdict test(MessageRun run) {
        Verdict ofPositions = testPositions(run);
        return ofPositions == Verdict.OMITTED ? ofPositions : ofPositions.and(rule.test(broker, run));
    }

    private Verdict testPositions(MessageRun run) {
        if (hasAnyOf(repeated, run)) {
            return run.messages() == 1 ? Verdict.TAKEN : Verdict.OPEN;
        }
        long next = unread.position().next().at(broker);
        boolean hasSent = hasAnyOf(sent, run);
        Verdict verdict = Verdict.of(
                run.firstPosition() >= next && !hasSent, run.lastPosition() < next || (hasSent && run.messages() == 1));
        for (QueueDefinition.Gap gap : unread.gaps()) {
            boolean hasFirst = gap.contains(broker, run.firstPosition());
            boolean isOutside = run.lastPosition() < gap.from().at(broker)
                    || (run.firstPosition() >= gap.from().at(broker) && !hasFirst);
            verdict = verdict.and(Verdict.of(isOutside, hasFirst && gap.contains(broker, run.lastPosition())));
        }
        return verdict;
    }

    private static boolean hasAnyOf(long[] positions, MessageRun run) {
        int found = Arrays.binarySearch(positions, run.firstPosition());
        int next = found < 0 ? -found - 1 : found;
        return next < positions.length && positions[next] <= run.lastPosition();
    }

    /** Returns false if it is not known which newer messages displace these. */
    private boolean take(MessageRun run) {
        if (!limits.mayDisplace() || hasAnyOf(repeated, run)) {
            unlimited += run.messages();
            return true;
        }
        TopicName topic = limits.topicOf(run);
        if (topic == null && limits.needTopics()) {
            return false;
        }
        if (topic != null && query.limits().latestOnly().find(topic) != null) {
            return latestOnly.contains(topic) || (latestOnly.size() < MOST_TOPICS && latestOnly.add(topic));
        }
        FilterLimits.Rule most = topic == null
                ? limits.countOfAll()
                : query.limits().maxMessages().find(topic);
        if (most == null) {
            unlimited += run.messages();
        } else {
            byRule.merge(most, (long) run.messages(), Long::sum);
        }
        return true;
    }

    private long kept() {
        return unlimited
                + latestOnly.size()
                + byRule.entrySet().stream()
                        .mapToLong(each -> Math.min(each.getKey().limit(), each.getValue()))
                        .sum();
    }

    /** Whether all messages were seen, and none of them is displaced. */
    boolean keepsAll() {
        return !isOpen && kept() == taken;
    }

    @Nullable
    Overlap overlap() {
        return overlap;
    }

    QueueName queue() {
        return unread.queue();
    }

    /** A session that is reading may have chosen its messages before the newest ones came, and then gets more. */
    BacklogCount result() {
        long kept = kept();
        boolean mayBeMore = isOpen || (kept < taken && !query.isAway());
        Count messages = new Count(kept, mayBeMore ? Count.OPEN : kept + doubtful);
        return new BacklogCount(messages, kept < taken ? 0 : oldestAtMillis, unseenEntries, Map.of());
    }
}
