// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.hex;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.publish;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.startOk;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.impl.AMQImpl.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.LoginAttempt;
import org.apache.rocketmq.mqtt.common.internal.access.QueuingAuthenticator;
import org.apache.rocketmq.mqtt.common.internal.host.ServiceIds;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits;
import org.apache.rocketmq.mqtt.cs.guard.RejectReason;
import org.apache.rocketmq.mqtt.cs.guard.TestLoad;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AdmissionTest extends WireTestBase {

    private static final ConnectionLimits.Ban AFTER_TWO =
            new ConnectionLimits.Ban(2, Duration.ofMinutes(1), Duration.ofMinutes(1));

    private final List<Authenticator.Credentials> asked = new ArrayList<>();

    private void answerLogins(Authenticator.Verdict verdict) {
        gateway.fakes.authenticator = credentials -> {
            asked.add(credentials);
            return CompletableFuture.completedStage(verdict);
        };
    }

    private void restartWithStrictLimits() {
        restartWith(s -> s.connectionLimits =
                new ConnectionLimits(0, 1, new ConnectionLimits.PerAddress(2, 0, 0), AFTER_TWO, AFTER_TWO));
    }

    private void assertTurnedAway() {
        gateway.greeted()
                .send(startOk())
                .expect("connection.tune")
                .send(0, WireClient.TUNE_OK)
                .send(0, WireClient.OPEN)
                .expect("connection.close 320")
                .drop();
    }

    @ParameterizedTest
    @CsvSource({
        "PLAIN, 00 c3a4 00 fffe",
        "AMQPLAIN, 05 4c4f47494e 53 00000002 c3a4 08 50415353574f5244 53 00000002 fffe"
    })
    void passesTheCredentialsOnUnchanged(String mechanism, String response) {
        answerLogins(new Authenticator.Accepted("ann"));

        gateway.greeted().send(startOk(mechanism, hex(response))).expect("connection.tune");

        assertThat(asked)
                .usingRecursiveFieldByFieldElementComparator()
                .containsExactly(new Authenticator.Credentials(
                        new ClientId("amqp"), "ä", Payload.of(hex("fffe")), WireGateway.ADDRESS));
    }

    @Test
    void aServiceWaitsForItsHashBeyondTheTimeOutUnlessItLeaves() {
        List<Runnable> queue = new ArrayList<>();
        gateway.fakes.authenticator = new QueuingAuthenticator() {
            @Override
            public CompletionStage<Verdict> authenticate(Credentials credentials, LoginAttempt attempt) {
                CompletableFuture<Verdict> result = new CompletableFuture<>();
                Runnable check = () -> result.complete(new Accepted("ann"));
                queue.add(check);
                attempt.startWaiting(() -> queue.remove(check));
                return result.whenComplete((verdict, fault) -> attempt.stopWaiting());
            }

            @Override
            public @Nullable Exchange begin(String method, Credentials credentials, LoginAttempt attempt) {
                return null;
            }
        };
        WireClient stays = gateway.greeted().send(startOk());
        gateway.greeted().send(startOk()).drop();
        gateway.passSeconds(29);
        assertThat(queue).hasSize(1);

        queue.get(0).run();
        gateway.passSeconds(5);

        stays.expect("connection.tune")
                .send(0, WireClient.TUNE_OK)
                .send(0, WireClient.OPEN)
                .expect("connection.open-ok");
    }

    @Test
    void refusesNamesThatMqttRefuses() {
        answerLogins(new Authenticator.Accepted("ann"));

        gateway.greeted()
                .send(startOk("PLAIN", "\0a\nb\0secret".getBytes(UTF_8)))
                .expect("connection.close 403");
        for (String id : List.of("", "$share/g/a", "a\0", "x".repeat(257))) {
            assertThat(gateway.greeted()
                            .send(startOk(Map.of("clientId", id)))
                            .expect()
                            .isOpen())
                    .isFalse();
        }

        assertThat(asked).isEmpty();
    }

    @Test
    void bansAnAddressAfterWrongPasswords() {
        restartWithStrictLimits();
        answerLogins(RefusalReason.WRONG_PASSWORD.verdict());
        for (int i = 0; i < 3; i++) {
            gateway.greeted().send(startOk()).expect("connection.close 403").drop();
        }

        assertTurnedAway();

        assertThat(asked).hasSize(3);
        assertThat(gateway.refusals).endsWith(RefusalReason.WRONG_PASSWORD, RefusalReason.LIMIT);
    }

    @Test
    void wrongPasswordsOfOneServiceDoNotBanAKnownOneAtItsAddress() {
        restartWithStrictLimits();
        gateway.connect().drop();
        answerLogins(RefusalReason.WRONG_PASSWORD.verdict());
        for (int i = 0; i < 3; i++) {
            gateway.greeted()
                    .send(startOk("PLAIN", "\0bob\0old".getBytes(UTF_8)))
                    .expect("connection.close 403")
                    .drop();
        }
        answerLogins(new Authenticator.Accepted("ann"));

        assertThat(gateway.connect().isOpen()).isTrue();
    }

    @Test
    void aFlappingDeviceDoesNotBanServicesWithItsId() {
        restartWithStrictLimits();
        assertThat(Stream.generate(() -> gateway.node
                                .connectionLimiter()
                                .countConnect(new ClientId("amqp"), "192.0.2.2", gateway.nanoTime()))
                        .limit(3))
                .contains(RejectReason.CLIENT_FLAPS);

        assertThat(gateway.connect().isOpen()).isTrue();
    }

    @Test
    void aConnectionIsPendingUntilItIsOpenAndCountsUntilItEnds() {
        restartWithStrictLimits();
        WireClient first = gateway.greeted();
        assertThat(gateway.open().isOpen()).isFalse();

        first.logIn(startOk(), WireClient.TUNE_OK);
        gateway.connect();
        assertThat(gateway.open().isOpen()).isFalse();

        first.drop();
        assertThat(gateway.connect().isOpen()).isTrue();
    }

    @Test
    void turnsClientsAwayWhileItCannotServeThem() {
        TestLoad.REFUSING.applyTo(gateway.node.overload());
        assertTurnedAway();
        TestLoad.NORMAL.applyTo(gateway.node.overload());

        gateway.fakes.logins.breakDown();
        assertTurnedAway();
        gateway.fakes.logins.repair();

        gateway.fakes.member.leaseIsSure(false);
        assertTurnedAway();
        gateway.fakes.member.leaseIsSure(true);

        assertThat(gateway.connect().isOpen()).isTrue();
    }

    @Test
    void eachConnectionHasItsOwnIdForEventsAndOperators() {
        WireClient first = gateway.greeted().logIn(startOk(Map.of("clientId", "erp")), WireClient.TUNE_OK);
        WireClient second = gateway.greeted().logIn(startOk(Map.of("clientId", "erp")), WireClient.TUNE_OK);
        assertThat(gateway.events).hasSize(2).allSatisfy(event -> {
            assertThat(ServiceIds.serviceOf(event.client())).isEqualTo(new ClientId("erp"));
            assertThat(((ClientEvent.Connected) event.change()).connection().protocol())
                    .isEqualTo("AMQP 0-9-1");
        });

        assertThat(gateway.operations().disconnect(gateway.events.get(0).client(), false))
                .isTrue();

        first.expect("connection.close 320").send(publish(1, "late")).send(0, new Connection.CloseOk());
        second.send(0, WireClient.CLOSE).expect("connection.close-ok");
        assertThat(gateway.disconnects()).containsExactly("dismissed", "disconnect");
        assertThat(gateway.stored()).isEmpty();
    }

    @Test
    void closesAConnectionWhoseCredentialsHaveExpired() {
        answerLogins(new Authenticator.Accepted("ann", null, Instant.EPOCH));
        WireClient client = gateway.connect();

        gateway.passSeconds(3);

        client.expect("connection.close 320");
        assertThat(gateway.disconnects()).containsExactly("expired");
    }

    @Test
    void storesNothingThatTheRulesDeny() {
        gateway.rules.closed.add("out/1");

        gateway.connect().send(publish(1, "a")).expect("channel.close 403");

        assertThat(gateway.stored()).isEmpty();
    }
}
