// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.BAD;
import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.by;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Continue;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Done;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Exchange;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Step;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The numbers are those of the example in RFC 7677 section 3. */
final class ScramExchangeTest {

    private static final String FIRST = "n,,n=user,r=rOprNGfwEbeRWgbNEkqO";
    private static final String SERVER_NONCE = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    private static final String NONCE = "r=rOprNGfwEbeRWgbNEkqO" + SERVER_NONCE;

    private static final ScramKeys KEYS = ScramKeys.of(
            "pencil".getBytes(StandardCharsets.UTF_8), Base64.getDecoder().decode("W22ZaJ0SNY7soEsUEjb6gQ=="), 4_096);

    private final ScramExchange exchange = new ScramExchange(
            user -> CompletableFuture.completedStage(new ScramExchange.User(KEYS, new Accepted(user))),
            SERVER_NONCE,
            by("c", null, null));
    private final ScramClient client = new ScramClient("n,,", "n=user,r=rOprNGfwEbeRWgbNEkqO", "pencil");

    private static Step next(Exchange exchange, @Nullable Payload data) {
        return exchange.next(data).toCompletableFuture().join();
    }

    private Step next(String data) {
        return next(exchange, Payload.ofUtf8(data));
    }

    private String challenge(String first) {
        return ((Continue) next(first)).data().utf8();
    }

    private static void assertRefused(Step step) {
        assertThat(step).isEqualTo(new Done(BAD, null));
    }

    @Test
    void completesTheExampleOfTheRfc() {
        assertThat(challenge(FIRST)).isEqualTo(NONCE + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096");

        Done done = (Done) next("c=biws," + NONCE + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");

        assertThat(done.verdict()).isEqualTo(new Accepted("user"));
        assertThat(done.data()).extracting(Payload::utf8).isEqualTo("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
    }

    @Test
    void refusesAWrongPassword() {
        ScramClient wrong = new ScramClient("user", "Pencil");

        assertRefused(next(wrong.last(challenge(wrong.first()))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"y,,", "n,a=user,"})
    void acceptsOtherHeaders(String header) {
        ScramClient other = new ScramClient(header, "n=user,r=abc,x=an extension", "pencil");

        assertThat(((Done) next(other.last(challenge(other.first())))).verdict())
                .isEqualTo(new Accepted("user"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "user",
                "n=user,r=abc",
                "p=tls-exporter,,n=user,r=abc",
                "x,,n=user,r=abc",
                "n,a=other,n=user,r=abc",
                "n,user,n=user,r=abc",
                "n,,m=1,n=user,r=abc",
                "n,,r=abc,n=user",
                "n,,n=user",
                "n,,n=,r=abc",
                "n,,n=us=er,r=abc",
                "n,,n=us=2cer,r=abc",
                "n,,n=us\0er,r=abc",
                "n,,n=user,r=",
                "n,,n=user,r=a b",
                "n,,n=user,r=abc,m=1",
                "n,,n=user,r=abc,x",
                "n,,n=user,r=abc,",
            })
    void refusesAnInvalidFirstMessage(String message) {
        assertRefused(next(message));
    }

    @Test
    void refusesDataThatIsNoText() {
        assertRefused(next(exchange, null));
        assertRefused(next(exchange, Payload.of(new byte[] {'n', ',', ',', 'n', '=', -1, ',', 'r', '=', 'a'})));
        assertRefused(next("n,,n=" + "u".repeat(10_000) + ",r=abc"));
    }

    @Test
    void acceptsAnExtensionInTheLastMessage() {
        String challenge = challenge(client.first());

        assertThat(((Done) next(client.last(challenge, "c=biws," + NONCE + ",x=1"))).verdict())
                .isEqualTo(new Accepted("user"));
    }

    /** The proofs are correct. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "c=eSws," + NONCE, // y,,
                "c=biws,r=rOprNGfwEbeRWgbNEkqO",
                "c=biws," + NONCE + "x",
                "c=biws," + NONCE + ",m=1",
                "c=biws," + NONCE + ",x",
                NONCE + ",c=biws",
                "c=biws",
            })
    void refusesAnInvalidLastMessage(String withoutProof) {
        String challenge = challenge(client.first());

        assertRefused(next(client.last(challenge, withoutProof)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",p=", ",p=AAAA", ",p=?", ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=,x=1"})
    void refusesALastMessageWithoutAProof(String end) {
        challenge(client.first());

        assertRefused(next("c=biws," + NONCE + end));
    }
}
