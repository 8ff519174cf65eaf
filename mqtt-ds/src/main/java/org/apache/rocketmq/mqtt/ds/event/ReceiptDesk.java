// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.Receipts;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable.Entry;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable.Quota;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.ReceiptRequest;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.ds.backend.ServiceReceipts;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes receipts to a timetable, from which the {@link ReceiptPublisher} takes them. When a message is sent, the receipt
 * for the case that nobody answers is entered for its deadline. The first answer cancels it. Safe for any thread.
 */
public final class ReceiptDesk implements Receipts, ServiceReceipts.Desk {

    private static final Logger LOG = LoggerFactory.getLogger(ReceiptDesk.class);

    /** A connected client may take a message that has just expired, and needs time to answer. */
    private static final long SHORTEST_MILLIS = 3_000;

    private static final long AFTER_EXPIRY_MILLIS = 500;

    /** What one client may use of the limit. */
    private static final int CLIENTS_IN_LIMIT = 10;
    /** Receipts that can wait while RocketMQ does not take them. */
    private static final long MOST_UNPUBLISHED = 1_000_000;

    private final Host host;
    private final Timetable timetable;
    private final Settings settings;
    private final QueueDirectory queues;
    private final BiFunction<TopicName, String, String> ids;
    private final String gateway;
    private final Meters.Counter unwatched;
    private final LogThrottle log;

    /**
     * @param topic RocketMQ topic for receipts
     * @param timeout for messages that do not expire
     * @param most messages whose receipt is awaited in the cluster
     */
    public record Settings(String topic, Duration timeout, int most) {}

    /** @param ids the id of the message that is stored with a topic and a key */
    public ReceiptDesk(
            Timetable timetable,
            Settings settings,
            QueueDirectory queues,
            BiFunction<TopicName, String, String> ids,
            String gateway,
            Meters meters,
            Host host) {
        this.host = host;
        this.log = LogThrottle.everyTenSeconds(host::nanos);
        this.timetable = timetable;
        this.settings = settings;
        this.queues = queues;
        this.ids = ids;
        this.gateway = gateway;
        this.unwatched = meters.discard("receipt_deadline");
    }

    @Override
    public CompletionStage<Message> expect(Message message, String reference, String key, @Nullable Person author) {
        if (message.retain()) { // it is retained already, so it is too late to refuse it
            return withoutRefusals().expect(message, reference, key, author);
        }
        Message asking = withRequest(message, reference, key);
        return addDeadline(asking, host.millis(), Set.of(), author).thenApply(added -> asking);
    }

    private Message withRequest(Message message, String reference, String key) {
        Message plain = ReceiptRequest.removeFrom(message);
        return plain.with(
                plain.properties().withReceipt(new ReceiptRequest(ids.apply(message.topic(), key), reference)));
    }

    /**
     * For a message that is accepted already. Beyond the limit, only answers of clients give receipts.
     *
     * @param named light queues that its sender has chosen
     */
    @Override
    public CompletionStage<Void> expectAccepted(Message asking, long storedAtMillis, Set<QueueName> named) {
        return expectAccepted(asking, storedAtMillis, named, null);
    }

    private CompletionStage<Void> expectAccepted(
            Message asking, long storedAtMillis, Set<QueueName> named, @Nullable Person author) {
        return addDeadline(asking, storedAtMillis, named, author).exceptionallyCompose(fault -> {
            if (GatewayException.of(fault).category() != Category.REFUSED) {
                return CompletableFuture.failedStage(fault);
            }
            unwatched.increment();
            if (log.isDue()) {
                LOG.warn(
                        "topic={} gets a receipt only if a client answers: {}",
                        asking.topic(),
                        GatewayException.plainText(fault));
            }
            return CompletableFuture.completedStage(null);
        });
    }

    /** The same receipts for delayed messages, which are accepted before their time. */
    public Receipts withoutRefusals() {
        return new Receipts() {
            @Override
            public CompletionStage<Message> expect(
                    Message message, String reference, String key, @Nullable Person author) {
                Message asking = withRequest(message, reference, key);
                return expectAccepted(asking, host.millis(), Set.of(), author).thenApply(added -> asking);
            }

            @Override
            public CompletionStage<Void> report(ClientId client, Message message, Outcome outcome) {
                return ReceiptDesk.this.report(client, message, outcome);
            }
        };
    }

    private CompletionStage<Void> addDeadline(
            Message asking, long sentAtMillis, Set<QueueName> named, @Nullable Person author) {
        return lacksReceiver(asking.topic(), named)
                .thenCompose(lacks -> addDeadline(asking, sentAtMillis, lacks, author));
    }

    private CompletionStage<Void> addDeadline(
            Message asking, long sentAtMillis, boolean lacksReceiver, @Nullable Person author) {
        long now = host.millis();
        long expiresAt = asking.properties().expiresAtMillis();
        Outcome outcome = lacksReceiver ? Outcome.NO_RECEIVER : expiresAt == 0 ? Outcome.TIMEOUT : Outcome.EXPIRED;
        long deadline = expiresAt == 0
                ? sentAtMillis + settings.timeout().toMillis()
                : Math.min(expiresAt, Long.MAX_VALUE / 2) + AFTER_EXPIRY_MILLIS;
        long dueAt = outcome.equals(Outcome.NO_RECEIVER) ? now : Math.max(deadline, now + SHORTEST_MILLIS);
        String id = Objects.requireNonNull(asking.properties().receipt()).messageId();
        String owner = asking.publisher() == null ? "" : asking.publisher().value();
        return timetable.add(
                new Entry(id, "", owner, dueAt, ReceiptJson.of(asking, null, outcome, dueAt, gateway), false, author),
                new Quota(settings.most(), Math.max(1, settings.most() / CLIENTS_IN_LIMIT)));
    }

    /** Waits for the latest routes: a guess would give a wrong receipt, or one that is an hour late. */
    private CompletionStage<Boolean> lacksReceiver(TopicName topic, Set<QueueName> named) {
        if (!queues.knows(topic, named)) {
            return queues.lookup().requireLatest().thenApply(latest -> !hasReceiver(topic, named));
        }
        RouteCopy copy = RouteCopy.of(queues.routes());
        if (copy == null || (copy.hasAllFilters() && topic.addressee() == null && named.isEmpty())) {
            return CompletableFuture.completedStage(!hasReceiver(topic, named));
        }
        return hasReceiver(topic, named)
                ? CompletableFuture.completedStage(false)
                : copy.requireLatest().thenApply(latest -> !hasReceiver(topic, named));
    }

    /** Of a message to one client, subscribers give no receipts. */
    private boolean hasReceiver(TopicName topic, Set<QueueName> named) {
        QueueDirectory now = queues.asOfNow();
        return named.stream().anyMatch(queues::isWanted)
                || (now.addresseeOf(topic) == null ? !now.routedTo(topic).isEmpty() : now.directQueue(topic) != null);
    }

    @Override
    public CompletionStage<Void> report(ClientId client, Message message, Outcome outcome) {
        return add(client, Tenant.of(client), message, outcome);
    }

    @Override
    public CompletionStage<Void> reportSuperseded(Message message) {
        return add(null, Tenant.of(message.topic()), message, Outcome.SUPERSEDED);
    }

    /** The receipt is added first, so that a crash cannot leave the message without any. */
    private CompletionStage<Void> add(@Nullable ClientId client, Tenant tenant, Message message, Outcome outcome) {
        ReceiptRequest request = Objects.requireNonNull(message.properties().receipt());
        long now = host.millis();
        Entry receipt = new Entry(
                ReceiptJson.idOf(request, client, outcome),
                "",
                "",
                now,
                ReceiptJson.of(message, client, outcome, now, gateway),
                false);
        // A tenant can take half of the sum, which must leave room for the awaited receipts of others.
        long unpublished = tenant.isDefault() ? MOST_UNPUBLISHED : MOST_UNPUBLISHED / 2;
        return timetable
                .add(receipt, new Quota(settings.most() + unpublished, Long.MAX_VALUE))
                .thenAcceptBoth(timetable.cancel(request.messageId()), (added, waited) -> {});
    }
}
