// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry.State;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.forward.Forwarding;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.state.StoredForwards;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.SingleNode;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.Test;

final class ForwardsOfTenantsTest {
    private static final Tenant ACME = new Tenant("acme");

    private final FakePorts fakes = new FakePorts();
    private final Tenants tenants = Tenants.of(new MemoryAccessStore().newFeed());
    private final Receiver ofDefault = new Receiver();
    private final Receiver ofAcme = new Receiver();

    private static final class Receiver implements ForwardTarget {
        final List<String> topics = new CopyOnWriteArrayList<>();
        volatile boolean isDeleted;

        @Override
        public CompletionStage<List<Answer>> send(List<Item> messages, Duration limit) {
            messages.forEach(each -> topics.add(each.message().topic().value()));
            return CompletableFuture.completedStage(List.of(Answer.ACCEPTED));
        }

        @Override
        public CompletionStage<Trial> test(Item message) {
            return new CompletableFuture<>();
        }

        @Override
        public void delete() {
            isDeleted = true;
        }

        @Override
        public void close() {}
    }

    private static <T> T finish(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(60, SECONDS);
    }

    private void set(State state) throws Exception {
        assertThat(finish(tenants.replace(ACME, tenants.find(ACME), new TenantEntry(ACME, state, 0, List.of()))))
                .isTrue();
    }

    private void publish(Tenant tenant, String topic) throws Exception {
        finish(fakes.store.append(
                new Message(tenant.qualify(new TopicName(topic)), Payload.EMPTY, Qos.AT_MOST_ONCE, false, null)));
    }

    private static void awaitRunning(Forwarding forwarding, String... names) {
        await().untilAsserted(() -> assertThat(finish(forwarding.running()))
                .extracting(Forwarding.Status::name)
                .containsExactlyInAnyOrder(names));
    }

    private TestServer server() {
        DevicePorts none = DevicePorts.NONE;
        return new TestServer(
                TestSettings.defaults()
                        .with(s -> s.listeners = List.of(Listener.tcp("mqtt", "127.0.0.1", 0)))
                        .build(),
                fakes.ports(),
                new DevicePorts(
                        none.delays(),
                        none.receipts(),
                        none.replays(),
                        none.replies(),
                        none.quotas(),
                        none.topics(),
                        BacklogLimits.NONE,
                        tenants));
    }

    @Test
    void aSuspendedTenantsForwardPausesAndLosesNothing() throws Exception {
        StoredForwards stored = new StoredForwards(fakes.metadata);
        SingleNode duties = new SingleNode("here");
        duties.ready();
        set(State.ACTIVE);
        try (TestServer server = server()) {
            server.start();
            Forwarding forwarding = server.mqtt.forward(
                    stored, duties, forward -> forward.tenant().isDefault() ? ofDefault : ofAcme);
            for (Tenant each : List.of(Tenant.DEFAULT, ACME)) {
                finish(stored.put(version -> new Forward(
                                "f",
                                URI.create("http://127.0.0.1/"),
                                List.of(new TopicFilter("#")),
                                1,
                                "",
                                "",
                                version,
                                Forward.Mode.STRUCTURED,
                                1)
                        .in(each)));
            }
            finish(forwarding.reload());
            awaitRunning(forwarding, "f", "$tenant:acme/f");
            publish(ACME, "before");
            await().until(() -> ofAcme.topics.size() == 1);

            set(State.SUSPENDED);
            awaitRunning(forwarding, "f");
            publish(ACME, "meanwhile");
            publish(Tenant.DEFAULT, "own");
            await().until(() -> !ofDefault.topics.isEmpty());
            assertThat(ofAcme.topics).hasSize(1);

            set(State.ACTIVE);
            await().until(() -> ofAcme.topics.size() > 1);
            assertThat(ofAcme.topics).containsExactly("$tenant:acme/before", "$tenant:acme/meanwhile");
            assertThat(ofDefault.topics).containsExactly("own");
            assertThat(ofAcme.isDeleted).isFalse();

            set(State.DELETING);
            await().until(() -> ofAcme.isDeleted);
            awaitRunning(forwarding, "f");
        }
    }
}
