// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.store;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.Delays;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable.Entry;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable.Quota;
import org.apache.rocketmq.mqtt.common.internal.timetable.TimetableWorker;
import org.apache.rocketmq.mqtt.common.internal.topic.DelayedTopic;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.jspecify.annotations.Nullable;

/**
 * Keeps delayed messages in a timetable, and publishes each once at its time. They wait in the metadata, because brokers
 * delete messages after days, and RocketMQ 4.9 has neither exact delays nor a way to cancel one. Safe for any thread.
 *
 * @param ids the id of the message that is stored with a topic and a key
 * @param store publishes the messages that are due
 * @param rights tells whether the author may still publish a message, and counts it if not
 */
public record DelayedMessages(
        Timetable timetable,
        Quota quota,
        BiFunction<TopicName, String, String> ids,
        PublishStore store,
        PauseDetector pauses,
        BiFunction<Person, Message, CompletionStage<Boolean>> rights,
        Host host)
        implements Delays, TimetableWorker.Work {
    public static final String TIMETABLE = "delayed";

    @Override
    public CompletionStage<Void> add(Message message, String key, boolean mayBePublished, @Nullable Person author) {
        String fault = SpecialTopics.faultOf(message.topic(), host);
        DelayedTopic delayed = DelayedTopic.parse(message.topic());
        if (fault != null || delayed == null) { // a stored will may be older than this check
            return Stages.failed(Category.REFUSED, "topic: " + fault);
        }
        long now = host.millis();
        long dueAt = delayed.dueAtMillis(now);
        PublishProperties properties = message.properties();
        Message later = new Message(
                        delayed.topic(), message.payload(), message.qos(), message.retain(), message.publisher())
                .with(
                        properties.expiresAtMillis() == 0 // its lifetime begins when it is published
                                ? properties
                                : properties.expiringAt(properties.expiresAtMillis() + dueAt - now));
        String owner = message.publisher() == null ? "" : message.publisher().value();
        return timetable.add(
                new Entry(ids.apply(delayed.topic(), key), key, owner, dueAt, later, mayBePublished, author), quota);
    }

    @Override
    public List<CompletionStage<Void>> start(List<Entry> entries, BooleanSupplier sure) {
        List<CompletableFuture<Boolean>> allowed =
                entries.stream().map(this::isAllowed).toList();
        // The answers come in any order, and the messages must keep theirs.
        CompletionStage<List<CompletionStage<Void>>> started = Stages.all(allowed)
                .thenApply(known -> IntStream.range(0, entries.size())
                        .mapToObj(i -> allowed.get(i).join()
                                ? publish(entries.get(i), sure)
                                : CompletableFuture.<Void>completedStage(null))
                        .toList());
        return IntStream.range(0, entries.size())
                .mapToObj(i -> started.thenCompose(all -> all.get(i)))
                .toList();
    }

    private CompletableFuture<Boolean> isAllowed(Entry entry) {
        return entry.author() == null
                ? CompletableFuture.completedFuture(true)
                : rights.apply(entry.author(), entry.message()).toCompletableFuture();
    }

    /** A second attempt is retained by its time, so that it does not replace a later message. */
    private CompletionStage<Void> publish(Entry entry, BooleanSupplier sure) {
        // The author of a message without a client is a caller of the REST API.
        Person publisher = entry.message().publisher() == null ? null : entry.author();
        return store.store(
                publisher == null ? entry.message() : entry.message().withUser(publisher.user()),
                new Origin.Backend(entry.dueAtMillis(), entry.mayBeDone()),
                new LeasedAttempt(entry.key(), entry.mayBeDone(), pauses.now(), sure));
    }
}
