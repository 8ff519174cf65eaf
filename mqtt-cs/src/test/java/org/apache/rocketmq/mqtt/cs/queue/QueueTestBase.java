// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueSettings;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer.Result;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;
import org.junit.jupiter.api.AfterEach;

/** Three gateways with one named queue. The gateway of its first member holds it. */
abstract class QueueTestBase {
    static final String QUEUE = "q";
    static final ClientId SESSION = QueueIds.sessionOf(QUEUE);
    static final QueueSettings DURABLE = new QueueSettings(true, false, "", 0, 0);

    final FakePorts fakes = new FakePorts(brokers(), 4);
    final TestGateway here = gateway(fakes.member);
    final TestGateway there = gateway(fakes.cluster.join("there"));
    final TestGateway third = gateway(fakes.cluster.join("third"));

    /** The event loops of the others stand still. */
    final Set<TestGateway> running = new LinkedHashSet<>(List.of(here, there, third));

    private final List<User> users = new ArrayList<>();

    /** Uses the queue like an AMQP channel. */
    final class User {
        final QueueMember member;
        final Deque<GroupMessage> held = new ArrayDeque<>();
        private final List<String> received = new ArrayList<>();
        boolean isDismissed;

        User(TestGateway gateway, int window, boolean isExclusive) {
            this(gateway, window, isExclusive, 0);
        }

        User(TestGateway gateway, int window, boolean isExclusive, int priority) {
            member = gateway.joinQueue(
                    QUEUE,
                    new QueueMember.Role(
                            new ClientId("user"), window, isExclusive, priority, this::take, () -> isDismissed = true));
            users.add(this);
            ask(new QueueRequest.Inspect());
        }

        private void take(GroupMessage message) {
            if (held.stream().anyMatch(each -> each.source().equals(message.source()))) {
                member.ignoreCopy();
            } else {
                held.add(message);
                received.add(text(message));
            }
        }

        QueueAnswer ask(QueueRequest request) {
            return await(member.ask(request));
        }

        long waiting(QueueRequest request) {
            return Objects.requireNonNull(ask(request).status()).waiting();
        }

        void bind(String filter) {
            Binding added = Binding.of(new TopicFilter(filter));
            rebind(ways ->
                    Stream.concat(ways.stream(), Stream.of(added)).distinct().toList());
        }

        void unbind(String filter) {
            Binding removed = Binding.of(new TopicFilter(filter));
            rebind(ways -> ways.stream().filter(each -> !each.isSameAs(removed)).toList());
        }

        void rebind(UnaryOperator<List<Binding>> edit) {
            List<Binding> ways = definition().ways();
            assertThat(ask(QueueRequest.Rebind.of(ways, edit.apply(ways))).result())
                    .isEqualTo(Result.DONE);
        }

        QueueDefinition definition() {
            return Objects.requireNonNull(ask(new QueueRequest.Inspect()).status())
                    .definition();
        }

        /** Acknowledges the message, and describes the answer. */
        CompletionStage<String> get() {
            return member.get().thenApply(got -> {
                GroupMessage message = got.message();
                if (message == null) {
                    return got.answer().result().name();
                }
                member.acknowledge(message);
                return text(message) + ", "
                        + Objects.requireNonNull(got.answer().status()).waiting() + " left";
            });
        }

        /** The messages since the last call. */
        List<String> received() {
            run();
            List<String> all = List.copyOf(received);
            received.clear();
            return all;
        }

        /** Like {@link #received}, after it has acknowledged all that it can get. */
        List<String> drain() {
            for (run(); !held.isEmpty(); run()) {
                member.acknowledge(held.remove());
            }
            return received();
        }

        void close() {
            member.leave();
            while (!held.isEmpty()) {
                member.requeue(held.remove());
            }
            run();
        }
    }

    private static String text(GroupMessage message) {
        return new String(
                        Objects.requireNonNull(message.content().get())
                                .payload()
                                .bytes(),
                        StandardCharsets.UTF_8)
                + (message.isRedelivered() ? " again" : "");
    }

    private TestGateway gateway(InMemoryCluster.Member node) {
        fakes.backlogs = backlogs();
        return new TestGateway(fakes, fakes.ports(node), TestSettings.defaults());
    }

    /** Called before the fields of a subclass are set. */
    int brokers() {
        return 1;
    }

    /** Called before the fields of a subclass are set. */
    BacklogLimits backlogs() {
        return BacklogLimits.NONE;
    }

    final User consumer(TestGateway gateway, int window) {
        return new User(gateway, window, false);
    }

    final User requester(TestGateway gateway) {
        return consumer(gateway, 0);
    }

    /** Declares the queue with the binding {@code a}, so that {@link #here} holds it. */
    final User declare(QueueSettings settings) {
        User user = requester(here);
        assertThat(user.ask(new QueueRequest.Declare(settings, new TopicFilter("a")))
                        .result())
                .isEqualTo(Result.DONE);
        return user;
    }

    final void store(String topic, String... payloads) {
        for (String payload : payloads) {
            fakes.store.append(
                    new Message(new TopicName(topic), Payload.ofUtf8(payload), Qos.AT_MOST_ONCE, false, null));
        }
        run();
    }

    final List<String> deadLetters() {
        return fakes.store.buried().stream()
                .map(each -> new String(each.payload().bytes(), StandardCharsets.UTF_8))
                .toList();
    }

    final void run() {
        for (int i = 0; i < 10; i++) {
            running.forEach(TestGateway::run);
        }
    }

    final void passMillis(int millis) {
        for (int passed = 0; passed < millis; passed += 100) {
            running.forEach(gateway -> gateway.pass(Duration.ofMillis(100)));
        }
        run();
    }

    final <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> result = stage.toCompletableFuture();
        run();
        for (int i = 0; i < 200 && !result.isDone(); i++) {
            passMillis(100);
        }
        assertThat(result).isDone();
        return result.join();
    }

    @AfterEach
    final void deletionReleasesAllResources() {
        running.add(here);
        users.forEach(User::close);
        passMillis(15_000);
        await(here.closeGroups());
        User last = requester(third);
        last.ask(new QueueRequest.Delete(false, false, null));
        last.close();
        assertThat(fakes.metadata.size()).isZero();
        running.forEach(TestGateway::close);
    }
}
