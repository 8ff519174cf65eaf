// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.history;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.TraceStep;
import org.apache.rocketmq.mqtt.common.model.TraceStep.Kind;
import org.jspecify.annotations.Nullable;

/** The latest steps of one trace, some 3 MB at most. Has no locks, because event loops add to it. Any thread. */
public final class Recording {

    static final int MAX_STEPS = 5_000;
    private static final int MAX_TEXT = 200;

    private final Trace trace;
    private final @Nullable TopicFilter filter;
    private final String gateway;
    private final Latest<Step> steps = new Latest<>(MAX_STEPS);
    private final AtomicLong recorded = new AtomicLong();
    /** Topics of the latest messages that their clients have not acknowledged. */
    private final Map<Sent, String> unacknowledged = new ConcurrentHashMap<>();

    private record Sent(@Nullable ClientId client, int packetId) {}

    /**
     * A step of the trace, as the API shows it.
     *
     * @param sequence grows with each step of the gateway
     * @param kind as in {@link Kind}, in lower case
     */
    public record Step(
            Instant at,
            String gateway,
            long sequence,
            String kind,
            @Nullable String client,
            @Nullable String topic,
            @Nullable Integer qos,
            @Nullable Integer packetId,
            @Nullable String messageId,
            @Nullable String detail) {

        /** A text that grows with the time, and is different for each step of the cluster. */
        public String position() {
            return String.format(Locale.ROOT, "%013d-%012d-%s", at.toEpochMilli(), sequence, gateway);
        }
    }

    Recording(Trace trace, String gateway) {
        this.trace = trace;
        this.filter = trace.filter() == null ? null : new TopicFilter(withoutGroup(trace.filter()));
        this.gateway = gateway;
    }

    public Trace trace() {
        return trace;
    }

    /** The latest steps, the oldest first. */
    public List<Step> steps() {
        return steps.stream().toList();
    }

    /** How many steps there were. */
    public long recorded() {
        return recorded.get();
    }

    /** How many of them are lost, because a trace keeps only the latest ones. */
    public long dropped() {
        return Math.max(0, recorded.get() - MAX_STEPS);
    }

    boolean hasEnded(long nowMillis) {
        return trace.until().toEpochMilli() <= nowMillis;
    }

    /** Adds a step if it belongs to the trace. */
    void add(TraceStep step, long atMillis, long sequence) {
        Sent sent = new Sent(step.client(), step.packetId());
        String topic = step.kind() == Kind.ACKNOWLEDGED ? unacknowledged.remove(sent) : step.topic();
        if (!matches(step.client(), topic)) {
            return;
        }
        if (step.kind() == Kind.SENT && step.packetId() > 0 && topic != null) {
            if (unacknowledged.size() >= MAX_STEPS) {
                unacknowledged.clear(); // many clients have left without acknowledging theirs
            }
            unacknowledged.put(sent, topic);
        }
        recorded.incrementAndGet();
        steps.add(new Step(
                Instant.ofEpochMilli(atMillis),
                gateway,
                sequence,
                step.kind().name().toLowerCase(Locale.ROOT),
                step.client() == null ? null : step.client().value(),
                topic == null ? null : cut(topic),
                step.qos() == null ? null : step.qos().level(),
                step.packetId() == 0 ? null : step.packetId(),
                step.messageId(),
                step.detail().isEmpty() ? null : cut(step.detail())));
    }

    private static String cut(String text) {
        return text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT) + "…";
    }

    private boolean matches(@Nullable ClientId client, @Nullable String topic) {
        if (filter == null) {
            return client != null && client.value().equals(trace.client());
        }
        String topics = topic == null ? "" : withoutGroup(topic);
        return !topics.isEmpty() && (covers(filter, topics) || covers(new TopicFilter(topics), filter.value()));
    }

    /** The topics of a shared subscription or a replay. Empty for a message with the topic {@code $share/g/}. */
    private static String withoutGroup(String filter) {
        if (!filter.startsWith("$")) {
            return filter;
        }
        TopicFilter topics = ReplayFilter.topicsOf(new TopicFilter(filter));
        return topics == null ? "" : topics.value();
    }

    /** Whether a filter matches a topic, or is the same filter. */
    private static boolean covers(TopicFilter filter, String topicOrFilter) {
        return filter.value().equals(topicOrFilter)
                || (TopicName.fault(topicOrFilter) == null && filter.matches(new TopicName(topicOrFilter)));
    }
}
