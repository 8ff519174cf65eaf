// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.forward;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.backlog.Unread;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardContent;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget.Item;
import org.apache.rocketmq.mqtt.common.internal.forward.Forwarding;
import org.apache.rocketmq.mqtt.common.internal.forward.OrderedRequests;
import org.apache.rocketmq.mqtt.common.internal.forward.Requests;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.deliver.DeliveryReport;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Outlet;
import org.apache.rocketmq.mqtt.cs.group.GroupServices;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the messages of a forward until its receiver has accepted them, or until they are stored as dead letters. Event
 * loop only; ends with its session.
 */
final class ForwardOutlet implements Outlet {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardOutlet.class);
    private static final int MOST_BYTES = 4 << 20;
    /** The part of the free memory that a forward may take. It must look further than a client, to find other devices. */
    private static final int SHARE = 8;

    private static final long RETRY_MILLIS = 1_000;

    private final Forward forward;
    private final ForwardTarget target;
    private final ForwardProgress progress;
    private final GroupServices loop;
    private final SessionOwner owner;
    private final ForwardContent content;
    private final Map<QueueName, Predicate<Message>> choices = new HashMap<>();
    private final Requests<Open> requests;
    private final Meters.Counter accepted;
    private final Meters.Counter deadLetters;
    private final LogThrottle log;
    /** The first is being stored. One at a time keeps their order. */
    private final Deque<Letter> letters = new ArrayDeque<>();

    private @Nullable SessionDelivery delivery;
    private long bytes;
    private long forwarded;
    private @Nullable Runnable onStopped;
    private boolean isClosed;

    private record Open(Item item, Delivery.Queued source) {
        int weight() {
            return item.message().weight();
        }
    }

    private record Letter(Open message, String reason) {}

    ForwardOutlet(
            Forward forward, ForwardTarget target, ForwardProgress progress, GroupServices loop, SessionOwner owner) {
        this.forward = forward;
        this.target = target;
        this.progress = progress;
        this.loop = loop;
        this.log = LogThrottle.everyTenSeconds(loop.host()::nanos);
        this.owner = owner;
        this.content = new ForwardContent(forward);
        this.accepted = loop.ports().meters().counter("mqtt_forwarded", "result", "accepted");
        this.deadLetters = loop.ports().meters().counter("mqtt_forwarded", "result", "dead_letter");
        Executor executor = task -> PortCall.execute(loop.executor(), () -> PortCall.run(task, owner));
        this.requests = forward.bridge() != null
                ? new StreamedRequests<>(this::stream, new Results(), executor)
                : new OrderedRequests<>(
                        new OrderedRequests.Limits<>(forward.maxRequests(), forward.batchSize(), Open::weight),
                        new Results(),
                        executor,
                        loop.host());
    }

    private CompletionStage<Answer> stream(Open message) {
        return target.send(List.of(message.item), ChronoUnit.FOREVER.getDuration())
                .thenApply(answers -> answers.get(0));
    }

    void takeFrom(SessionDelivery source) {
        delivery = source;
    }

    /** @param filter null for the direct queue of the session */
    void expect(QueueName queue, @Nullable TopicFilter filter) {
        choices.put(queue, content.choiceIn(filter));
    }

    private MemoryBudget budget() {
        return loop.delivery().cache().budget();
    }

    private SessionDelivery delivery() {
        return Objects.requireNonNull(delivery);
    }

    /** The positions from which the next session sends exactly the messages that are not done. */
    Map<QueueName, QueuePosition> done() {
        return progress.positions(DeliveryReport.positions(delivery()));
    }

    @Override
    public void send(OutgoingMessage outgoing) {
        Message message = outgoing.message();
        Delivery.Queued source = (Delivery.Queued) outgoing.source();
        if (includes(outgoing) && progress.open(source, outgoing.storedAtMillis())) {
            Item item = new Item(message, source.broker(), source.place(), outgoing.storedAtMillis());
            // Backend services have no client id, and address a device by its topic.
            String key = message.publisher() == null
                    ? message.topic().value()
                    : message.publisher().value();
            requests.add(key, new Open(item, source));
            hold(message.weight());
        }
    }

    @Override
    public boolean includes(OutgoingMessage outgoing) {
        Delivery.Queued source = (Delivery.Queued) outgoing.source();
        return Objects.requireNonNull(choices.get(source.queue())).test(outgoing.message());
    }

    private Unread unread() {
        Map<String, List<Long>> done = progress.inherited();
        return DeliveryReport.unread(delivery(), all -> all.without(done).and(content.ruleIn(all.filter())))
                .plus(Count.exactly(progress.openCount()));
    }

    boolean isDoneUpTo(long millis) {
        return progress.openCount() > 0
                ? progress.oldestAtMillis() > millis
                : unread().known().equals(Count.ZERO);
    }

    private void hold(long change) {
        bytes += change;
        budget().add(Use.SESSIONS, change);
    }

    @Override
    public void flush() {
        requests.flush();
    }

    private final class Results implements OrderedRequests.Receiver<Open> {
        @Override
        public CompletionStage<List<Answer>> send(List<Open> messages, Duration limit) {
            return Stages.invoke(
                    () -> target.send(messages.stream().map(Open::item).toList(), limit));
        }

        @Override
        public void accepted(Open message) {
            forwarded++;
            accepted.increment();
            finish(message);
        }

        @Override
        public void givenUp(Open message, String reason) {
            if (log.isDue()) {
                LOG.warn(
                        "{} topic={} becomes a dead letter: {}",
                        forward,
                        message.item.message().topic(),
                        reason);
            }
            letters.add(new Letter(message, reason));
            if (letters.size() == 1) {
                buryAfter(0);
            }
        }

        @Override
        public void answered() {
            proceed();
        }
    }

    private void finish(Open message) {
        progress.done(message.source);
        hold(-message.weight());
    }

    private void buryAfter(long millis) {
        Timers.after(loop.executor(), millis, this::bury);
    }

    private void bury() {
        if (isClosed) {
            return;
        }
        Letter letter = letters.element();
        PortCall.call(
                owner,
                () -> loop.ports()
                        .retries()
                        .bury(Forward.sessionOf(forward.name()), letter.message.item.message(), letter.reason),
                buried -> {
                    deadLetters.increment();
                    buryNext();
                },
                fault -> {
                    if (GatewayException.of(fault).category() == Category.REFUSED) {
                        loop.ports().meters().discard("forward_dead_letter").increment();
                        LOG.error("{} drops a message that is refused as a dead letter, too", forward, fault);
                        buryNext();
                    } else if (onStopped != null) {
                        letters.clear(); // they stay open for the next session
                        proceed();
                    } else {
                        buryAfter(RETRY_MILLIS);
                    }
                });
    }

    private void buryNext() {
        if (!isClosed) {
            finish(letters.remove().message);
            if (!letters.isEmpty()) {
                buryAfter(0);
            }
            proceed();
        }
    }

    private void proceed() {
        if (isClosed) {
            return;
        }
        if (onStopped != null && letters.isEmpty()) {
            Runnable then = onStopped;
            onStopped = null;
            then.run();
        } else if (isWritable()) {
            delivery().writabilityChanged();
        }
    }

    Forwarding.Status status() {
        String own = target.problem();
        return new Forwarding.Status(
                forward.name(),
                forward.version(),
                forwarded,
                unread(),
                progress.oldestAtMillis(),
                own == null ? requests.problem() : own,
                target.bridge());
    }

    /** Starts no further request, and calls back when the present ones have ended and their dead letters are stored. */
    void stop(Runnable then) {
        CompletionStage<Void> _ = requests.stop()
                .thenRun(() -> PortCall.execute(loop.executor(), () -> {
                    onStopped = then;
                    PortCall.run(this::proceed, owner);
                }));
    }

    void close() {
        isClosed = true;
        requests.close();
        hold(-bytes);
    }

    /** A message that fails must not stop the others: only they can show that the receiver works. */
    @Override
    public boolean isWritable() {
        return requests.wantsMessages() && (progress.hasRoom() || requests.hasFailingMessages()) && room() > 0;
    }

    /** While memory is short, a receiver that is down holds little more than one message; one that fails gets a second. */
    private long room() {
        long share = Math.max(budget().room(Use.SESSIONS) / SHARE, 2 * budget().allowance(Use.SESSIONS));
        long room = Math.min(MOST_BYTES, share) - bytes;
        return room <= 0 && requests.hasFailingMessages() && progress.openCount() == 1 ? 1 : room;
    }

    @Override
    public long writableBytes() {
        return isWritable() ? room() : 0;
    }

    @Override
    public void sendRelease(int packetId) {
        throw new IllegalStateException("a forward has no messages in flight");
    }
}
