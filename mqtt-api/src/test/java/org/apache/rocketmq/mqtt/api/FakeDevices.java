// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.forward.Forwarding;
import org.apache.rocketmq.mqtt.common.internal.port.Delays;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.common.internal.port.Receipts;
import org.apache.rocketmq.mqtt.common.internal.port.ReplyProofs;
import org.apache.rocketmq.mqtt.common.internal.port.ServerSubscriptions;
import org.apache.rocketmq.mqtt.common.internal.port.TopicAdmission;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.state.StoredForwards;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.internal.topic.DelayedTopic;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.jspecify.annotations.Nullable;

/** Keeps delayed messages, forwards and the subscriptions of operators in memory, and gives each receipt at once. */
final class FakeDevices implements Delays, Receipts, Forwarding, ServerSubscriptions {

    final FakeTimetable delayed = new FakeTimetable();
    final FakeTimetable awaited = new FakeTimetable();
    final FakeReplays replays = new FakeReplays();
    final CountingMeters meters = new CountingMeters();
    final StoredForwards forwards;
    /** By client and filter, with a space between them. */
    final Map<String, Qos> subscriptions = new ConcurrentHashMap<>();

    /** Of all receipts. */
    volatile String result = "acknowledged";
    /** Of all tenants. */
    volatile boolean hasRates = true;
    /** Of all forwards. */
    volatile @Nullable String problem;

    private final MessageStore store;
    private final BacklogLimits backlogs;
    private final Map<String, List<String>> receipts = new ConcurrentHashMap<>();

    FakeDevices(MessageStore store, Bookmarks bookmarks, BacklogLimits backlogs) {
        this.backlogs = backlogs;
        this.store = store;
        this.forwards = new StoredForwards(bookmarks);
    }

    static String idOf(TopicName topic, String key) {
        Tenant tenant = Tenant.of(topic);
        return (tenant.isDefault() ? "" : tenant + "%") + Tenant.local(topic).firstLevel() + '.' + key;
    }

    ApiPorts.Devices ports(FakeNamedQueues queues, Tenants tenants, FakeQuotas quotas) {
        return new ApiPorts.Devices(
                new DevicePorts(
                        this, this, replays, ReplyProofs.local(), quotas, TopicAdmission.ALL, backlogs, tenants),
                delayed,
                awaited,
                id -> CompletableFuture.completedStage(receipts.getOrDefault(id, List.of())),
                forwards,
                () -> this,
                () -> this,
                () -> queues,
                message -> hasRates,
                meters);
    }

    @Override
    public CompletionStage<Void> add(Message message, String key, boolean mayBePublished, @Nullable Person author) {
        DelayedTopic topic = Objects.requireNonNull(DelayedTopic.parse(message.topic()));
        Message later = new Message(topic.topic(), message.payload(), message.qos(), message.retain(), null);
        long dueAt = topic.dueAtMillis(System.currentTimeMillis());
        return delayed.add(
                new Timetable.Entry(idOf(topic.topic(), key), key, "", dueAt, later, false), Timetable.Quota.NONE);
    }

    @Override
    public CompletionStage<Message> expect(Message message, String reference, String key, @Nullable Person author) {
        String id = idOf(message.topic(), key);
        JsonObject receipt = new JsonObject();
        Map.of(
                        "id",
                        id + "-1",
                        "type",
                        "receipt",
                        "result",
                        result,
                        "reference",
                        reference,
                        "message",
                        id,
                        "topic",
                        message.topic().value(),
                        "time",
                        "2030-01-31T08:00:00Z",
                        "gateway",
                        "one")
                .forEach(receipt::addProperty);
        receipts.put(id, List.of(receipt.toString()));
        TopicName events = Tenant.of(message.topic()).qualify(new TopicName("$SYS/brokers/one/clients/car/receipt"));
        return store.append(new Message(events, Payload.ofUtf8(receipt.toString()), Qos.AT_LEAST_ONCE, false, null))
                .thenApply(stored -> message);
    }

    @Override
    public CompletionStage<Void> report(ClientId client, Message message, Outcome outcome) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Void> reload() {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> storeProgress(String name) {
        return CompletableFuture.completedStage(null); // it has no session
    }

    @Override
    public CompletionStage<List<Status>> running() {
        return forwards.load()
                .thenApply(all -> all.stream()
                        .map(each -> new Status(
                                each.name(),
                                each.version(),
                                7,
                                FakeSystem.exactly(3),
                                0,
                                problem,
                                each.bridge() == null
                                        ? null
                                        : new Bridge.State(
                                                problem == null ? Bridge.Phase.CONNECTED : Bridge.Phase.DISCONNECTED,
                                                1_000,
                                                5,
                                                "<b>connection</b> refused",
                                                500,
                                                List.of("the server has only QoS 0"))))
                        .toList());
    }

    /** The receiver answers with the message, and fails if the forwards have a problem. */
    @Override
    public CompletionStage<ForwardTarget.Trial> test(Forward forward, ForwardTarget.Item item) {
        String text =
                item.message().topic().value() + ' ' + item.message().payload().utf8();
        return CompletableFuture.completedStage(
                new ForwardTarget.Trial(problem == null, problem == null ? 200 : 500, text));
    }

    @Override
    public CompletionStage<Void> subscribe(ClientId client, TopicFilter filter, Qos qos, long expirySeconds) {
        subscriptions.put(client.value() + ' ' + filter.value(), qos);
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Boolean> unsubscribe(ClientId client, TopicFilter filter, long expirySeconds) {
        return CompletableFuture.completedStage(subscriptions.remove(client.value() + ' ' + filter.value()) != null);
    }
}
