// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.Claims;
import org.apache.rocketmq.mqtt.common.port.PlannedRestartContract;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

final class EmbeddedPlannedRestartTest extends PlannedRestartContract {
    private static final Payload SEAL = Payload.ofUtf8("seal");

    @TempDir
    private Path directory;

    @RegisterExtension
    final LazyResource<Embedded> embedded = new LazyResource<>(() -> Embedded.start(directory));

    @Override
    protected Subject subject() throws IOException, InterruptedException {
        return new Subject(
                embedded.get().metadata.sessions(),
                embedded.get().metadata.routes(),
                embedded.get().metadata.wills());
    }

    @Test
    void parkedSessionsSurviveTheEndOfTheNodeAndARestart(@TempDir Path own) throws Exception {
        List<Claim> claims;
        try (Embedded first = Embedded.start(own)) {
            SessionStore sessions = first.metadata.sessions();
            claims = all(IntStream.range(0, 1_000)
                    .mapToObj(i -> sessions.claim(Claims.of(new ClientId("c" + i), i % 2 == 0, null))
                            .thenApply(Claimed::claim)));
            all(claims.stream().map(claim -> sessions.park(claim, changesOf(claim), SEAL, Duration.ofHours(1))));
            first.metadata.nodes().leave().toCompletableFuture().join();
        }

        try (Embedded second = Embedded.start(own)) {
            assertThat(claims).allMatch(claim -> second.metadata.routes().hasPeer(claim.client()));
            SessionStore parking = second.metadata.sessions();
            assertThat(all(claims.stream().map(claim -> parking.unpark(claim, SEAL))))
                    .allMatch(next -> next.state().equals(SessionState.EMPTY.after(changesOf(next.claim()))));
            assertThat(second.metadata
                            .clients()
                            .find(claims.get(0).client())
                            .toCompletableFuture()
                            .join()
                            .orElseThrow()
                            .entry()
                            .epoch())
                    .isEqualTo(claims.get(0).epoch());
        }
    }

    @Test
    void aWaitingClaimThatIsGivenUpTakesNothingOver() throws Exception {
        SessionStore sessions = embedded.get().metadata.sessions();
        ClientId client = new ClientId("impatient");
        Claim parked = sessions.claim(Claims.of(client, true, null))
                .toCompletableFuture()
                .join()
                .claim();
        sessions.park(parked, List.of(), SEAL, Duration.ofHours(1))
                .toCompletableFuture()
                .join();

        CompletionStage<SessionStore.Answer> givenUp = sessions.claim(
                new SessionStore.ClaimRequest(client, true, 0, null, Map.of()),
                new Person(client, "", ""),
                SessionStore.ANY_EPOCH,
                () -> false);

        assertThat(givenUp)
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withMessageContaining("given up");
        assertThat(sessions.unpark(parked, SEAL)).succeedsWithin(Duration.ofSeconds(30));
    }

    private static List<SessionChange> changesOf(Claim claim) {
        String id = claim.client().value();
        return List.of(new SessionChange.Subscribed(
                new TopicFilter(id), Qos.AT_LEAST_ONCE, new QueueName(id), new StartPoint(Map.of("b", 1L))));
    }

    private static <T> List<T> all(Stream<CompletionStage<T>> calls) {
        List<CompletionStage<T>> begun = calls.toList();
        return begun.stream().map(call -> call.toCompletableFuture().join()).toList();
    }
}
