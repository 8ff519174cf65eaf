// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The contract of {@link SessionStore#park} and {@link SessionStore#delayWill}. Each test uses its own client and filter. */
public abstract class PlannedRestartContract {
    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofMillis(1);
    private static final Will WILL = new Will(new TopicName("gone"), Payload.ofUtf8("w"), Qos.AT_LEAST_ONCE, false);

    protected final ClientId client = new ClientId("client-" + UUID.randomUUID());
    private final TopicFilter filter = new TopicFilter(client.value() + "/+");
    private final List<SessionChange> last = List.of(
            new SessionChange.Subscribed(filter, Qos.EXACTLY_ONCE, new QueueName("q"), new StartPoint(Map.of("b", 1L))),
            new SessionChange.Received(7, "key"));
    private final Set<Claim> reported = ConcurrentHashMap.newKeySet();
    private SessionStore sessions;
    private RouteTable routes;

    public record Subject(SessionStore sessions, RouteTable routes, WillStore wills) {}

    /** Returns the implementation to test. Tests may share it. */
    protected abstract Subject subject() throws Exception;

    /** For a store without a clock: waiting claims go on, and then the client's short times pass. */
    protected void timePasses() {}

    @BeforeEach
    final void takeSubject() throws Exception {
        Subject subject = subject();
        sessions = subject.sessions();
        routes = subject.routes();
        subject.wills().listen(will -> reported.add(will.claim()));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 100})
    void unparkContinuesStateWillAndExpiry(long expirySeconds) {
        Claim parked = park(expirySeconds, LONG);
        Awaitility.await().until(() -> routes.mayHave(filter));
        assertThat(routes.hasPeer(client)).isTrue();

        Claimed next = done(sessions.unpark(parked, seal()));

        assertThat(next.claim().epoch()).isGreaterThan(parked.epoch());
        assertThat(next.state()).isEqualTo(SessionState.EMPTY.after(last));
        assertThat(next.overtaken()).isNull();
        assertThat(routes.hasPeer(client)).isTrue();
        assertThat(routes.mayHave(filter)).isEqualTo(expirySeconds != 0);
        assertThat(done(sessions.end(next.claim(), List.of())).map(DueWill::claim))
                .contains(next.claim());
        assertThat(done(claim(100)).isPresent()).isEqualTo(expirySeconds != 0);
    }

    @Test
    void onlyTheRightSealUnparksAndOnlyOnce() {
        Claim parked = park(0, LONG);

        assertRefused(sessions.unpark(parked, Payload.ofUtf8("other")));
        assertRefused(sessions.unpark(new Claim(client, parked.epoch() + 1), seal()));
        done(sessions.unpark(parked, seal()));
        assertRefused(sessions.unpark(parked, seal()));
        assertRefused(sessions.park(parked, last, seal(), LONG));
    }

    @Test
    void parkedClaimChangesNothingMore() {
        Claim parked = park(100, LONG);
        List<SessionChange> late = List.of(new SessionChange.Forgotten(7));

        done(sessions.park(parked, last, seal(), LONG));
        assertRefused(sessions.write(parked, late));
        done(sessions.release(parked, late));
        assertThat(done(sessions.end(parked, late))).isEmpty();

        assertThat(done(sessions.unpark(parked, seal())).state()).isEqualTo(SessionState.EMPTY.after(last));
    }

    @Test
    void claimWaitsForTheUnpark() {
        Claim parked = park(100, LONG);

        CompletionStage<Claimed> waiting = claim(100);
        Claim moved = done(sessions.unpark(parked, seal())).claim();
        timePasses();

        assertThat(done(waiting).fencedEpoch()).isEqualTo(moved.epoch());
    }

    @Test
    void claimsOvertakeInTheirOrderAndNeverResumeACleanSession() {
        Claim parked = park(0, LONG);

        CompletionStage<Claimed> first = claim(100);
        CompletionStage<Claimed> second = claim(100);
        timePasses();

        assertThat(done(first).isPresent()).isFalse();
        assertThat(Optional.ofNullable(done(first).overtaken()).map(DueWill::claim))
                .contains(parked);
        assertThat(done(second).fencedEpoch()).isEqualTo(done(first).claim().epoch());
        assertThat(routes.mayHave(filter)).isFalse();
        assertRefused(sessions.unpark(parked, seal()));
    }

    @Test
    void connectionCountsAsBrokenAfterThePatience() {
        Claim parked = park(0, SHORT);

        timePasses();

        Awaitility.await().until(() -> reported.contains(parked) && !routes.hasPeer(client) && !routes.mayHave(filter));
        assertRefused(sessions.unpark(parked, seal()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void returnOfADrainedClientCancelsItsWill(boolean isFasterThanTheEnd) {
        Claim drained = drain(LONG);
        if (!isFasterThanTheEnd) {
            assertThat(done(sessions.end(drained, List.of()))).isEmpty();
        }

        Claimed next = done(claim(0));

        assertThat(next.overtaken()).isNull();
        assertThat(done(sessions.end(drained, List.of()))).isEmpty();
        assertThat(done(sessions.end(next.claim(), List.of()))).isPresent();
    }

    @Test
    void willOfADrainedClientIsDueAfterTheDelay() {
        Claim drained = drain(SHORT);
        assertThat(done(sessions.end(drained, List.of()))).isEmpty();

        timePasses();

        Awaitility.await().until(() -> reported.contains(drained));
    }

    private Claim drain(Duration delay) {
        Claim claim = done(claim(0)).claim();
        done(sessions.delayWill(claim, delay));
        return claim;
    }

    private Claim park(long expirySeconds, Duration patience) {
        Claim claim = done(claim(expirySeconds)).claim();
        done(sessions.park(claim, last, seal(), patience));
        return claim;
    }

    private CompletionStage<Claimed> claim(long expirySeconds) {
        return sessions.claim(new ClaimRequest(client, expirySeconds == 0, expirySeconds, WILL, Map.of()));
    }

    private static Payload seal() {
        return Payload.ofUtf8("seal");
    }

    private static void assertRefused(CompletionStage<?> call) {
        assertThat(GatewayException.of(catchThrowable(() -> done(call))).category())
                .isEqualTo(Category.REFUSED);
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    }
}
