// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Claims;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sessions whose filters fit into no command and no answer. */
final class LargeSessionTest {
    private static final int FILTERS = 3_000;
    private static final Payload SEAL = Payload.of(new byte[] {1});

    private final ClientId hub = new ClientId("hub");
    private final List<SessionChange> subscribed = forEach(i -> new SessionChange.Subscribed(
            filter(i),
            Qos.AT_LEAST_ONCE,
            queue(i),
            StartPoint.EARLIEST.with("b", i),
            new SubscriptionOptions(false, false, i % 2)));

    @TempDir
    Path directory;

    @Test
    @Tag("slow")
    void keepsAllChangesOverARestartAndExpiresWithItsRoutes() throws Exception {
        List<SessionChange> last = new ArrayList<>(forEach(i -> switch (i % 4) {
            case 0 -> new SessionChange.Moved(queue(i), "b", 9_000);
            case 1 -> new SessionChange.Unsubscribed(filter(i), queue(i));
            case 2 -> new SessionChange.SentAhead(queue(i), "b", List.of(9_001L));
            default -> new SessionChange.ReachedOffset(queue(i), "b", 7);
        }));
        last.add(new SessionChange.Received(1, "key"));
        SessionState expected = SessionState.EMPTY.after(subscribed).after(last);
        try (Embedded node = start()) {
            SessionStore sessions = node.metadata.sessions();
            Claim claim = done(sessions.claim(Claims.of(hub, false, null))).claim();
            done(sessions.write(claim, subscribed));
            done(sessions.release(claim, last));
        }
        try (Embedded node = start()) {
            SessionStore sessions = node.metadata.sessions();
            assertThat(done(node.metadata.clients().find(hub)).orElseThrow().state())
                    .isEqualTo(expected);
            Claimed again = done(sessions.claim(Claims.of(hub, false, null)));
            assertThat(again.state()).isEqualTo(expected);
            assertThat(routesOf(node)).isEqualTo(expected.subscriptions().size());

            last.add(0, new SessionChange.ExpiresAfter(0));
            done(sessions.release(again.claim(), last));
            Claimed next = done(sessions.claim(Claims.of(hub, false, null)));
            done(sessions.write(next.claim(), subscribed.subList(0, 300)));

            assertThat(next.state()).isEqualTo(SessionState.EMPTY);
            await().atMost(Duration.ofMinutes(1)).until(() -> routesOf(node) == 300);
            assertThat(done(sessions.claim(Claims.of(hub, false, null))).state())
                    .isEqualTo(SessionState.EMPTY.after(subscribed.subList(0, 300)));
        }
    }

    @Test
    void aCleanSessionMovesWithItsRoutesAndLeavesNothingBehind() throws Exception {
        try (Embedded node = start()) {
            SessionStore sessions = node.metadata.sessions();
            Claim claim = done(sessions.claim(Claims.of(hub, true, null))).claim();
            for (List<SessionChange> changes : List.of(subscribed, subscribed.subList(0, 300))) {
                done(sessions.park(claim, changes, SEAL, Duration.ofMinutes(1)));
                Claimed arrived = done(sessions.unpark(claim, SEAL));
                assertThat(arrived.state()).isEqualTo(SessionState.EMPTY.after(changes));
                assertThat(arrived.state().subscriptions().keySet()).allMatch(node.metadata.routes()::mayHave);
                claim = arrived.claim();
            }
            done(sessions.release(claim, List.of()));
            await().atMost(Duration.ofMinutes(1)).until(() -> routesOf(node) == 0);
        }
    }

    @Test
    void removesMoreRoutesThanOneStepTakes() throws Exception {
        try (Embedded node = start()) {
            RouteTable routes = node.metadata.routes();
            done(Stages.all(forEach(i -> routes.add(filter(i)))));
            forEach(LargeSessionTest::filter).forEach(routes::remove);
            done(routes.add(filter(FILTERS - 2)));
            await().atMost(Duration.ofMinutes(1)).until(() -> routesOf(node) == 1);
            assertThat(routes.mayHave(filter(FILTERS - 2))).isTrue();
        }
    }

    private Embedded start() throws IOException, InterruptedException {
        return Embedded.start(directory);
    }

    private static long routesOf(Embedded node) {
        return forEach(LargeSessionTest::filter).stream()
                .filter(node.metadata.routes()::mayHave)
                .count();
    }

    private static <T> List<T> forEach(IntFunction<T> element) {
        return IntStream.range(0, FILTERS).mapToObj(element).toList();
    }

    private static TopicFilter filter(int number) {
        return new TopicFilter("home/" + number + "/" + "x".repeat(2_000));
    }

    private static QueueName queue(int number) {
        return new QueueName("q" + number);
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }
}
