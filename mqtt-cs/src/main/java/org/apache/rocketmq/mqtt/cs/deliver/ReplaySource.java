// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import org.apache.rocketmq.mqtt.common.internal.port.Replays.Entry;
import org.apache.rocketmq.mqtt.common.internal.port.Replays.Page;
import org.apache.rocketmq.mqtt.common.internal.port.Replays.Replay;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayPosition;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.memory.CachedMessage;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter.QueueProgress;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of one replay, each with the position behind it. It takes turns with the session's other sources, so
 * their messages do not wait for old ones. Keeps one page. Event loop only; ends with its subscription.
 */
public final class ReplaySource extends MessageSource {
    private static final Duration WAIT_FOR_ROOM = Duration.ofSeconds(1);

    final QueueName queue;
    private final DeliveryContext context;
    private final InflightWindow window;
    private final SourceScheduler sources;
    private final ReplayFilter filter;
    private final ArrayDeque<Unsent> page = new ArrayDeque<>(0);
    private final Map<String, QueueProgress> progress = new HashMap<>(2);
    private Qos granted = Qos.AT_MOST_ONCE;
    List<SubscriptionOptions> options = List.of();
    private ReplayPosition position;

    /** The same for the messages of the last connection, while they are sent again. */
    private ReplayPosition ofRepeated;

    private StartPoint reachedAfterPage = StartPoint.EARLIEST;
    private @Nullable Replay replay;
    private boolean isReading;
    private boolean isConfirmed;
    private boolean isClosed;

    private record Unsent(Delivery.Queued source, CachedMessage content, long storedAtMillis) {}

    private record UnsentPage(List<Unsent> messages, StartPoint reached) {}

    ReplaySource(
            DeliveryContext context,
            InflightWindow window,
            SourceScheduler sources,
            Subscription wanted,
            ReplayPosition from) {
        this.context = context;
        this.window = window;
        this.sources = sources;
        this.filter = Objects.requireNonNull(ReplayFilter.of(wanted.filter()));
        this.queue = ReplayFilter.queueOf(wanted.filter());
        this.position = from;
        this.ofRepeated = from;
        grant(wanted);
    }

    /** @return false if the gateway has as many replays as it may */
    public boolean open() {
        replay = context.loop.replays.open(filter.topics(), context.receiver.id(), position);
        return replay != null;
    }

    /** Continues the replay of a stored session. It cannot be refused any more, so it waits for room. */
    public void resume(List<Delivery> inflight) {
        for (Delivery delivery : inflight) {
            if (delivery.source() instanceof Delivery.Queued sent
                    && sent.queue().equals(queue)) {
                long before = ofRepeated.at(sent.broker());
                ofRepeated = ofRepeated.with(sent.broker(), before < 0 ? sent.place() : Math.min(before, sent.place()));
            }
        }
        isConfirmed = true;
        openWhenPossible();
    }

    private void openWhenPossible() {
        if (isClosed) {
            return;
        }
        if (open()) {
            sources.ready(this);
        } else {
            context.meters.replayWaits.increment();
            Future<?> _ = context.schedule(WAIT_FOR_ROOM, this::openWhenPossible);
        }
    }

    /** Sets the QoS and the options for the following messages. The position stays. */
    public void grant(Subscription subscription) {
        granted = subscription.qos();
        options = List.of(subscription.options());
    }

    /** The client knows that it has this subscription. */
    public void confirmed() {
        isConfirmed = true;
        sources.ready(this);
    }

    /** How far the messages are sent. */
    public ReplayPosition position() {
        return position;
    }

    /** Messages that are left out count too, so that many of them do not block the event loop. */
    @Override
    int deliver(int max) {
        stopReason = StopReason.IDLE;
        int used = 0;
        while (isConfirmed && !isReading && !page.isEmpty()) {
            Unsent next = page.element();
            Qos qos = next.content.head().qos().min(granted); // [MQTT-3.8.4-6]
            if (used == max || !context.output.isWritable()) {
                stopReason = StopReason.YIELDED;
                return used;
            } else if (qos != Qos.AT_MOST_ONCE && window.room() == 0) {
                stopReason = StopReason.WINDOW_FULL;
                return used;
            }
            sendNext(qos);
            used++;
        }
        readNext();
        return used;
    }

    private void sendNext(Qos qos) {
        Unsent next = page.element();
        Message whole = next.content.get();
        if (whole == null && !next.content.isGone()) {
            isReading = true;
            context.reread(next.content, () -> pageRead(new UnsentPage(List.of(), reachedAfterPage)));
            return;
        }
        page.remove();
        moveTo(next.source.broker(), next.source.place() + 1);
        if (whole == null) {
            context.meters.expiredAtBroker.increment();
        } else {
            send(next.source, new StoredMessage(whole, 0, 0, next.storedAtMillis), qos);
        }
        next.content.release();
    }

    private void send(Delivery.Queued source, StoredMessage stored, Qos qos) {
        Message shown = shown(stored, position);
        if (context.omissions.check(shown, 0, shown.properties().expiresAtMillis(), qos, options) == null) {

            context.meters.replayed.increment();
            context.output.write(OutgoingMessage.single(shown, qos, window.add(qos, source), source, options));
        }
    }

    private void moveTo(String broker, long mark) {
        if (mark > position.at(broker)) {
            position = position.with(broker, mark);
            context.writer.progressed(progress.computeIfAbsent(broker, Progress::new));
        }
    }

    /** A message of the last connection, as the client gets it again. To be called in their order. */
    Message repeated(Delivery.Queued source, StoredMessage stored) {
        ofRepeated = ofRepeated.with(source.broker(), source.place() + 1);
        return shown(stored, ofRepeated);
    }

    private Message shown(StoredMessage stored, ReplayPosition behind) {
        Message message = stored.message();
        String text = behind.text();
        List<UserProperty> properties = new ArrayList<>(message.properties().userProperties());
        properties.removeIf(
                each -> each.name().equals(ReplayFilter.OFFSET) || each.name().equals(ReplayFilter.TIME));
        properties.add(new UserProperty(ReplayFilter.OFFSET, text));
        properties.add(new UserProperty(ReplayFilter.TIME, Long.toString(stored.storedAtMillis())));
        String longer = filter.hasPositionInTopic() ? ReplayFilter.WITH_POSITION + text + '/' + message.topic() : null;
        return new Message(
                longer == null || TopicName.fault(longer) != null ? message.topic() : new TopicName(longer),
                message.payload(),
                message.qos(),
                message.retain(),
                message.publisher(),
                0,
                message.properties().withUserProperties(properties));
    }

    private void readNext() {
        Replay source = replay;
        if (source == null || isReading || isClosed || !page.isEmpty()) {
            return;
        }
        reachedAfterPage.marks().forEach(this::moveTo);
        isReading = true;
        context.call(() -> source.next().thenApply(this::keep), this::pageRead, context.owner::fail);
    }

    /** On the thread that has read the page, so that it counts at once. */
    private UnsentPage keep(Page read) {
        return new UnsentPage(read.entries().stream().map(this::keep).toList(), read.reached());
    }

    private Unsent keep(Entry entry) {
        StoredMessage stored = entry.message();
        Delivery.Queued source = new Delivery.Queued(queue, entry.broker(), stored.offset(), stored.commitLogOffset());
        return new Unsent(source, context.loop.cache.keep(stored.message(), source), stored.storedAtMillis());
    }

    private void pageRead(UnsentPage read) {
        isReading = false;
        if (isClosed) {
            read.messages.forEach(each -> each.content.release());
        } else {
            page.addAll(read.messages);
            reachedAfterPage = read.reached();
            sources.ready(this);
        }
    }

    void close() {
        isClosed = true;
        page.forEach(each -> each.content.release());
        page.clear();
        if (replay != null) {
            replay.close();
            replay = null;
        }
    }

    private final class Progress implements QueueProgress {
        private final String broker;

        Progress(String broker) {
            this.broker = broker;
        }

        @Override
        public QueueName queue() {
            return queue;
        }

        @Override
        public String broker() {
            return broker;
        }

        @Override
        public long sentUpTo() {
            return position.at(broker);
        }
    }
}
