// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.jspecify.annotations.Nullable;

/**
 * Asks of the metadata what a gateway asks for one connection of a device with a persistent session, a will and a topic
 * for commands. {@code MetadataRequestsTest} of the simulation counts these requests at real gateways. One operation runs
 * at a time.
 */
final class MetadataDevice {
    private static final String BROKER = "broker-a";
    private static final Payload OFFLINE = Payload.of("{\"online\":false}".getBytes(StandardCharsets.UTF_8));
    private static final int PAGE_BYTES = 64 << 10;
    private static final int PACKET_ID = 1;

    private final ClientId client;
    private final TopicFilter commands;
    private final List<TopicFilter> filters = new ArrayList<>(1);
    private Metadata gateway;
    private @Nullable Claim claim;

    MetadataDevice(int number, Metadata gateway) {
        // Real client IDs are not in the order of their creation.
        this(new ClientId("device-" + Long.toHexString(number * 0x9E3779B97F4A7C15L)), gateway);
    }

    private MetadataDevice(ClientId client, Metadata gateway) {
        this.client = client;
        this.commands = new TopicFilter(topic("cmd"));
        this.gateway = gateway;
        filters.add(commands);
    }

    Metadata gateway() {
        return gateway;
    }

    private String topic(String last) {
        return "fleet/" + client.value() + "/" + last;
    }

    /** Stores the session with fewer requests than a gateway needs. */
    CompletionStage<?> create() {
        return claim().thenCompose(claimed -> gateway.sessions().release(held(), List.of(subscription(commands))));
    }

    /** Stores the session that a device of {@link DevicesTest} has if it subscribes before the first message. */
    static CompletionStage<?> create(Devices fleet, int number, Metadata gateway) {
        MetadataDevice device = new MetadataDevice(new ClientId(fleet.clientId(Integer.toString(number))), gateway);
        TopicFilter own = new TopicFilter(fleet.topic(number));
        SessionChange subscribed =
                new SessionChange.Subscribed(own, Qos.AT_LEAST_ONCE, LmqNames.of(own), StartPoint.EARLIEST);
        return device.claim(null, StartPoint.EARLIEST, "")
                .thenCompose(claimed -> gateway.sessions().release(device.held(), List.of(subscribed)));
    }

    /** CONNECT, and a SUBSCRIBE that repeats the filter of the session. */
    CompletionStage<?> connect() {
        return claim().thenCompose(this::resume);
    }

    private CompletionStage<?> resume(Claimed claimed) {
        if (!claimed.isPresent()) {
            throw new IllegalStateException(client + " has no session (expected: the step create, with the same --n)");
        }
        return grant(commands);
    }

    /** The connection breaks, and its will is published. */
    CompletionStage<?> end() {
        filters.forEach(routes()::remove);
        return gateway.sessions()
                .end(held(), lastChanges())
                .thenCompose(due -> gateway.wills().published(due.orElseThrow()));
    }

    /** The device connects to another gateway before its own has noticed that the connection is broken. */
    CompletionStage<?> takeOver(Metadata next) {
        Metadata former = gateway;
        Claim fenced = held();
        RouteTable formerRoutes = routes();
        gateway = next;
        return claim().thenCompose(claimed -> {
            filters.forEach(formerRoutes::remove);
            filters.retainAll(List.of(commands));
            DueWill will = Objects.requireNonNull(claimed.overtaken());
            CompletionStage<?> resumed = next.wills()
                    .isDueHere(fenced)
                    .thenCompose(isDue -> next.wills().published(will).thenCombine(resume(claimed), (a, b) -> b));
            return former.sessions().release(fenced, List.of()).thenCompose(released -> resumed);
        });
    }

    /** A SUBSCRIBE with a filter that is new in the cluster. */
    CompletionStage<?> subscribe() {
        TopicFilter filter = new TopicFilter(topic("reply-" + held().epoch() + "-" + filters.size()));
        filters.add(filter);
        return write(subscription(filter)).thenCompose(stored -> grant(filter));
    }

    /** Writes the packet ID of a QoS 2 message at its PUBLISH, and removes it at its PUBREL. */
    CompletionStage<?> publish() {
        return write(new SessionChange.Received(PACKET_ID, held().epoch() + "-0"))
                .thenCompose(stored -> write(new SessionChange.Forgotten(PACKET_ID)));
    }

    /** A single message of QoS 2 to the device. */
    CompletionStage<?> receive() {
        QueueName queue = LmqNames.of(commands);
        long position = logPosition();
        Delivery delivery =
                new Delivery(PACKET_ID, Qos.EXACTLY_ONCE, false, new Delivery.Queued(queue, BROKER, 0, position));
        return write(new SessionChange.Moved(queue, BROKER, position + 1), new SessionChange.Sent(delivery))
                .thenCompose(stored -> write(new SessionChange.Released(PACKET_ID)))
                .thenCompose(stored -> write(new SessionChange.Completed(PACKET_ID)));
    }

    private CompletionStage<Claimed> claim() {
        Will will = new Will(new TopicName(topic("state")), OFFLINE, Qos.AT_LEAST_ONCE, false);
        return claim(will, startPoint(), client.value());
    }

    private CompletionStage<Claimed> claim(@Nullable Will will, StartPoint from, String user) {
        ClaimRequest request = new ClaimRequest(
                client, false, ClaimRequest.LONGEST, will, Map.of(LmqNames.ofDirectQueue(client), from));
        Person login = new Person(client, user, "10.0.0.1");
        return gateway.sessions()
                .claim(request, login, SessionStore.NO_EPOCH, () -> true)
                .thenApply(answer -> {
                    Claimed claimed = ((SessionStore.Granted) answer).claimed();
                    claim = claimed.claim();
                    return claimed;
                });
    }

    private CompletionStage<?> grant(TopicFilter filter) {
        return routes().add(filter).thenCompose(added -> gateway.retained().find(filter, null, PAGE_BYTES));
    }

    private CompletionStage<?> write(SessionChange... changes) {
        SessionStore.Pack pack = gateway.sessions().newPack();
        CompletionStage<?> written = pack.write(held(), List.of(changes));
        pack.send();
        return written;
    }

    /** The device has had a message in each connection. */
    private List<SessionChange> lastChanges() {
        QueueName queue = LmqNames.of(commands);
        return List.of(
                new SessionChange.Moved(queue, BROKER, logPosition()),
                new SessionChange.ReachedOffset(queue, BROKER, 1));
    }

    private static SessionChange subscription(TopicFilter filter) {
        return new SessionChange.Subscribed(filter, Qos.EXACTLY_ONCE, LmqNames.of(filter), startPoint());
    }

    private static StartPoint startPoint() {
        return new StartPoint(Map.of(BROKER, logPosition()));
    }

    /** Any large number that grows. */
    private static long logPosition() {
        return System.currentTimeMillis();
    }

    private RouteTable routes() {
        return gateway.routes().ofSession(held());
    }

    private Claim held() {
        return Objects.requireNonNull(claim);
    }
}
