// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.store;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.Delays;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.common.internal.port.PublisherSteps;
import org.apache.rocketmq.mqtt.common.internal.port.Receipts;
import org.apache.rocketmq.mqtt.common.internal.port.ReplyProofs;
import org.apache.rocketmq.mqtt.common.internal.port.TopicAdmission;
import org.apache.rocketmq.mqtt.common.internal.topic.DelayedTopic;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.ReceiptRequest;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores wills, and the messages that MQTT clients and the REST API publish. A message with the RETAIN flag first becomes the retained message of its topic
 * [MQTT-3.3.1-5]: it replaces the previous one [MQTT-3.3.1-7] or, if its payload is empty, removes it [MQTT-3.3.1-10]
 * [MQTT-3.3.1-11].
 *
 * <p>It is retained before it is stored, so that a new subscriber cannot miss it: the subscriber fixes its start point
 * first and then reads the retained messages. If storing fails, later subscribers see the message and present ones do
 * not, until its publisher sends it again.
 *
 * <p>A message with a {@link DelayedTopic} comes here again at its time.
 *
 * <p>Messages of one client keep their order, and so do messages to one topic that have no client: they wait while an
 * earlier one is being retained. The {@link MessageStore} keeps the order of the others. Safe for any thread.
 */
public final class PublishStore {

    private static final Logger LOG = LoggerFactory.getLogger(PublishStore.class);

    private final Host host;
    private final MessageStore store;
    private final RetainedOrder order;
    private final PauseDetector pauses;
    private final Delays delays;
    private final Receipts receipts;
    private final TopicAdmission topics;
    private final Quotas quotas;
    private final ReplyProofs replies;
    private final Counter replyUnwanted;
    private final Counter retainFailed;
    private final LateRetained late;
    private final Counter willSuperseded;
    private final Counter falseFigures;
    private final boolean hasStatistics;
    /** The messages that wait for a retained message. */
    private final PublisherSteps waiting = new PublisherSteps();

    /** The delayed messages that wait for a {@link TopicAdmission}. */
    private final PublisherSteps admitting = new PublisherSteps();

    /** The same for retained messages. */
    private final PublisherSteps retaining = new PublisherSteps();

    /** The attempt to store one message exactly once. The store asks it for permission before each send. */
    public interface Attempt extends BooleanSupplier {

        /** Identifies the message in the store. */
        String key();

        /** Whether an earlier attempt may have stored the message. */
        boolean mayBeStored();

        /** When this gateway received the message, on the clock of {@link PauseDetector}. */
        long receivedAt();

        /** Whether the message may be retained, which happens before the store asks. */
        default boolean begin() {
            return getAsBoolean();
        }

        /** See {@link #retainAhead}. */
        default boolean hasJustLeft() {
            return false;
        }

        /** That of the publisher's connection; null if subscribers must read the message from the store. */
        default @Nullable PublishHistory history() {
            return null;
        }

        /** The message is stored, or the store has given up. */
        default void finished() {}
    }

    /** A message that is being retained. Later writers of its topic wait until it is stored or {@linkplain #abandon abandoned}. */
    public record Retaining(CompletionStage<Message> message, RetainedOrder.Write write) {
        /** No effect after the message is stored. */
        public void abandon() {
            write.finish();
        }
    }

    /** @param hasStatistics whether gateways publish figures of the cluster */
    public PublishStore(
            MessageStore store,
            RetainedOrder order,
            DevicePorts devices,
            PauseDetector pauses,
            Meters meters,
            boolean hasStatistics,
            Host host) {
        this(store, order, devices, pauses, meters::discard, hasStatistics, host);
    }

    private PublishStore(
            MessageStore store,
            RetainedOrder order,
            DevicePorts devices,
            PauseDetector pauses,
            Function<String, Counter> discarded,
            boolean hasStatistics,
            Host host) {
        this.host = host;
        this.store = store;
        this.order = order;
        this.pauses = pauses;
        this.delays = devices.delays();
        this.receipts = devices.receipts();
        this.topics = devices.topics();
        this.quotas = devices.quotas();
        this.replies = devices.replies();
        this.replyUnwanted = discarded.apply("reply_unwanted");
        this.retainFailed = discarded.apply("retain_failed");
        this.late = new LateRetained(order.store(), devices.tenants(), retainFailed, host);
        this.hasStatistics = hasStatistics;
        this.falseFigures = discarded.apply("false_figures");
        this.willSuperseded = discarded.apply("will_superseded");
    }

    /**
     * For messages of {@link Origin.Backend}. Their callers learn of each failure, so nothing is dropped, and no other
     * gateway stores them while this process is paused.
     */
    public static PublishStore forBackends(MessageStore store, RetainedOrder order, DevicePorts devices, Host host) {
        return new PublishStore(
                store, order, devices, new PauseDetector(host::nanos), reason -> amount -> {}, false, host);
    }

    /** The number of publishers with messages that wait for a retained message. */
    public int waitingPublishers() {
        return waiting.waitingPublishers();
    }

    /**
     * Stores a message. One that cannot be retained is not stored, so that its publisher sends it again. Only a client's
     * message of QoS 0 is stored nevertheless, and left to {@link LateRetained} or counted.
     *
     * <p>A will must not replace a later message of its client: then it is dropped, and counted. If it is not due to this
     * node, its first attempt fails, and a later one stores it without retaining it.
     *
     * @param once null if the message may be stored twice
     */
    public CompletionStage<Void> store(Message message, Origin origin, @Nullable Attempt once) {
        return store(message, origin, once, null, null);
    }

    /**
     * @param history of the connection that published a message of QoS 0 or 1; null for other messages
     * @param author see {@link Delays#add}
     */
    public CompletionStage<Void> store(
            Message sent,
            Origin origin,
            @Nullable Attempt once,
            @Nullable PublishHistory history,
            @Nullable Person author) {
        Message message = sent.topic().isReply() ? replies.removeFrom(sent, !(origin instanceof Origin.Backend)) : sent;
        CompletionStage<Void> stored;
        if (message == null) {
            replyUnwanted.increment();
            stored = CompletableFuture.completedStage(null);
        } else if (hasFalseFigures(message)) {
            // not refused: MQTT 3.1.1 would have to close the connection, also of a bridge that sends its own figures
            falseFigures.increment();
            stored = CompletableFuture.completedStage(null);
        } else if (DelayedTopic.isOne(message.topic())) {
            stored = once == null || once.begin()
                    ? ifStorable(message, () -> delay(message, once, author))
                    : connectionEnded(message);
        } else if (!isRetained(message)) {
            CompletionStage<Void> admission = topics.admit(message);
            boolean isNext = admission == null && !waiting.isWaiting(message);
            stored = isNext && receiptReference(message) == null // the usual case
                    ? append(message, origin, once, history)
                    : appendInOrder(message, after(admission, message), origin, once, history, author);
        } else if (once != null && once.mayBeStored() && origin instanceof Origin.Published) {
            stored = retainUnlessStored(message, origin, once, author);
        } else {
            stored = retainAndAppend(message, origin, once, history, author);
        }
        return once == null ? stored : stored.whenComplete((done, fault) -> once.finished());
    }

    /**
     * Retains a message of QoS 0 or 1 before its turn to be stored. The earlier messages of its publisher must have begun
     * to be retained.
     *
     * @param hasJustLeft asked, on any thread, if the client's next connection was faster: whether the message is
     *     retained nevertheless, because it does not come again
     * @return the argument for {@link #storeRetained}; null if this message is never retained
     */
    @Nullable
    public Retaining retainAhead(Message message, Origin origin, BooleanSupplier hasJustLeft) {
        return !isRetained(message) || hasFalseFigures(message) ? null : retain(message, origin, hasJustLeft, false);
    }

    /** Stores a message for which {@link #retainAhead} was called. */
    public CompletionStage<Void> storeRetained(
            Message message, Retaining kept, Origin origin, PublishHistory history, @Nullable Person author) {
        return appendRetained(message, kept, origin, null, history, author);
    }

    private CompletionStage<Void> appendRetained(
            Message message,
            Retaining kept,
            Origin origin,
            @Nullable Attempt once,
            @Nullable PublishHistory history,
            @Nullable Person author) {
        PublishHistory own = once == null ? history : once.history();
        CompletionStage<Message> inTurn = kept.message.thenCompose(numbered -> {
            CompletionStage<Void> turn = kept.write.turn();
            return after(
                    turn == null || own == null ? turn : turn.thenRun(() -> own.forget(message.topic())), numbered);
        });
        return appendInOrder(message, inTurn, origin, once, history, author)
                .whenComplete((done, fault) -> kept.write.finish());
    }

    private CompletionStage<Void> delay(Message message, @Nullable Attempt once, @Nullable Person author) {
        return admitting.start(
                message,
                after(topics.admit(message), message),
                admitted -> delays.add(message, keyOf(once), once != null && once.mayBeStored(), author));
    }

    private boolean hasFalseFigures(Message message) {
        return hasStatistics
                && SystemTopics.hasFigures(
                        DelayedTopic.targetOf(message.topic()).value());
    }

    private static boolean isRetained(Message message) {
        // an answer has one receiver, who is waiting; a delayed message is retained at its time
        return message.retain() && !message.topic().isReply() && !DelayedTopic.isOne(message.topic());
    }

    private static @Nullable String receiptReference(Message message) {
        return message.topic().isReply() ? null : ReceiptRequest.referenceIn(message.properties());
    }

    private String keyOf(@Nullable Attempt once) {
        return once == null ? host.newUuid().toString() : once.key();
    }

    /**
     * A repeated message of QoS 2 that is stored was retained before, and must not replace a later one. Without a permit
     * the store only searches. It then withdraws the client's other messages too, so none may be on its way.
     */
    private CompletionStage<Void> retainUnlessStored(
            Message message, Origin origin, Attempt once, @Nullable Person author) {
        return Stages.invoke(() -> store.appendOnce(message, once.key(), true, () -> false))
                .exceptionallyCompose(fault -> GatewayException.of(fault).category() == Category.UNWANTED
                        ? retainAndAppend(message, origin, once, null, author)
                        : CompletableFuture.failedStage(fault));
    }

    private CompletionStage<Void> retainAndAppend(
            Message message,
            Origin origin,
            @Nullable Attempt once,
            @Nullable PublishHistory history,
            @Nullable Person author) {
        if (once == null || once.begin()) {
            return appendRetained(
                    message,
                    retain(
                            message,
                            origin,
                            () -> once != null && once.hasJustLeft(),
                            once != null && !once.mayBeStored()),
                    origin,
                    once,
                    history,
                    author);
        }
        return connectionEnded(message);
    }

    private static CompletionStage<Void> connectionEnded(Message message) {
        return Stages.failed(Category.UNWANTED, "topic=" + message.topic() + " the connection has ended");
    }

    /**
     * Ends the claim of a client behind its retained messages that wait for a {@link TopicAdmission}, because the
     * metadata would refuse them afterwards.
     */
    public CompletionStage<Void> afterAdmissions(
            ClientId client, Executor loop, Supplier<CompletionStage<Void>> endOfClaim) {
        CompletionStage<?> last = retaining.lastOf(client);
        return last == null
                ? endOfClaim.get()
                : last.handleAsync((sent, faultOfMessage) -> endOfClaim.get(), loop)
                        .thenCompose(ended -> ended);
    }

    private Retaining retain(Message message, Origin origin, BooleanSupplier hasJustLeft, boolean isFirstAttempt) {
        long nowMillis = host.millis();
        RetainedOrder.Write write = order.newWrite(message.topic(), PublisherSteps.keyOf(message));
        CompletionStage<Void> admission = topics.admit(message);
        Supplier<CompletionStage<Message>> put = () -> putRetained(write, message, origin, hasJustLeft, nowMillis)
                .exceptionallyCompose(fault -> notRetained(message, origin, isFirstAttempt, nowMillis, fault));
        return new Retaining(
                admission == null && !retaining.isWaiting(message)
                        ? put.get()
                        : retaining.start(message, after(admission, message), admitted -> put.get()),
                write);
    }

    private static Precedence precedenceOf(Message message, Origin origin) {
        if (origin instanceof Origin.Published && message.qos() == Qos.AT_MOST_ONCE) {
            return new Precedence(Precedence.Rule.AT_MOST_ONCE, 0);
        }
        return origin instanceof Origin.OfWill will && will.endedAtMillis() != 0
                ? new Precedence(
                        will.wasHeld() ? Precedence.Rule.HELD_WILL : Precedence.Rule.WILL, will.endedAtMillis())
                : Precedence.ALWAYS;
    }

    /** Returns the message to store, with its revision. */
    private CompletionStage<Message> putRetained(
            RetainedOrder.Write write, Message message, Origin origin, BooleanSupplier hasJustLeft, long nowMillis) {
        return ifStorable(
                        message,
                        () -> write.put(ReceiptRequest.removeFrom(message), origin, precedenceOf(message, origin)))
                .thenApply(message::withRevision)
                .exceptionallyCompose(fault -> GatewayException.of(fault).category() == Category.REFUSED
                                && !GatewayException.of(fault).isTooLarge()
                                && GatewayException.of(fault).quota() == null
                                && hasJustLeft.getAsBoolean()
                        ? retainByTime(message, nowMillis)
                        : CompletableFuture.failedStage(fault));
    }

    private CompletionStage<Message> notRetained(
            Message message, Origin origin, boolean isFirstAttempt, long atMillis, Throwable fault) {
        Message unretained = unretained(message, origin, fault);
        if (unretained == null) {
            return CompletableFuture.failedStage(fault);
        }
        if (isFirstAttempt
                && origin instanceof Origin.OfWill
                && GatewayException.of(fault).quota() == null) {
            // a late DISCONNECT may have discarded it, and the next attempt asks for that [MQTT-3.14.4-3]
            return CompletableFuture.failedStage(new GatewayException(
                    Category.RETRY, "topic=" + message.topic() + " the will may not be due", fault));
        }
        if (GatewayException.of(fault).category() == Category.RETRY) { // only a message of QoS 0 gets here with that
            late.add(ReceiptRequest.removeFrom(message), atMillis);
        } else {
            retainFailed.increment();
            LOG.debug("client={} topic={} not retained", message.publisher(), message.topic(), fault);
        }
        return CompletableFuture.completedStage(unretained);
    }

    /**
     * The claim has ended, but the client will not send the message again. Like one of a service, it replaces only an
     * older message, and so none of the client's next connection.
     */
    private CompletionStage<Message> retainByTime(Message message, long atMillis) {
        return Stages.invoke(() -> order.store().put(ReceiptRequest.removeFrom(message), new Origin.Backend(atMillis)))
                .thenApply(none -> message);
    }

    /** Returns what to store although it could not be retained; null if nothing. */
    private static @Nullable Message unretained(Message message, Origin origin, Throwable fault) {
        String quota = GatewayException.of(fault).quota();

        // REFUSED: another node is responsible for the will, or a will or a delayed message exceeds a quota
        if (origin instanceof Origin.OfWill || (quota != null && origin instanceof Origin.Backend)) {
            return GatewayException.of(fault).category() == Category.REFUSED
                    ? new Message(message.topic(), message.payload(), message.qos(), false, message.publisher())
                            .with(message.properties())
                            .withUser(message.user())
                    : null;
        }
        boolean comesAgain = origin instanceof Origin.Backend || message.qos() != Qos.AT_MOST_ONCE;
        return comesAgain ? null : message;
    }

    /** Appends a message when it is retained, its receipt is awaited, and the earlier ones are appended. They need not be stored yet. */
    private CompletionStage<Void> appendInOrder(
            Message message,
            CompletionStage<Message> kept,
            Origin origin,
            @Nullable Attempt once,
            @Nullable PublishHistory history,
            @Nullable Person author) {
        String reference = receiptReference(message);
        CompletionStage<Message> ready = reference == null
                ? kept
                : kept.thenCompose(each -> receipts.expect(
                        each,
                        reference,
                        keyOf(once),
                        quotas.isCounted(QuotaKind.RECEIPTS, each.publisher()) ? author : null));
        return waiting.start(message, ready, each -> append(each, origin, once, history));
    }

    private CompletionStage<Void> append(
            Message message, Origin origin, @Nullable Attempt once, @Nullable PublishHistory history) {
        if (origin instanceof Origin.OfWill && message.retain() && message.revision() == 0) {
            willSuperseded.increment();
            LOG.debug(
                    "client={} topic={} will dropped, the topic has a newer message",
                    message.publisher(),
                    message.topic());
            return CompletableFuture.completedStage(null);
        }
        if (history != null && history.isWithdrawn(message)) {
            return connectionEnded(message);
        }
        if (once == null) {
            return Stages.invoke(() -> history == null ? store.append(message) : store.append(message, history));
        }
        // If this process was paused since it received the message, another gateway may have stored it.
        return Stages.invoke(() -> store.appendOnce(
                message, once.key(), once.mayBeStored() || pauses.pausedSince(once.receivedAt()), once));
    }

    /** Keeps a message out of the metadata if the store would refuse it afterwards. */
    private <T> CompletionStage<T> ifStorable(Message message, Supplier<CompletionStage<T>> call) {
        return Stages.invoke(() -> {
            store.checkSize(message);
            return call.get();
        });
    }

    private static CompletionStage<Message> after(@Nullable CompletionStage<Void> admission, Message message) {
        return admission == null ? CompletableFuture.completedStage(message) : admission.thenApply(admitted -> message);
    }
}
