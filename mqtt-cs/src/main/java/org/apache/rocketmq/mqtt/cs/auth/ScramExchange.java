// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Cause;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Continue;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Credentials;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Done;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Exchange;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Refused;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Step;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's side of SCRAM-SHA-256 (RFC 5802, RFC 7677). The client proves that it knows the password without sending
 * it, and the gateway proves that it knows the user. Each step takes microseconds, so it may run on an event loop.
 */
final class ScramExchange implements Exchange {

    static final String METHOD = "SCRAM-SHA-256";

    private static final Logger LOG = LoggerFactory.getLogger(ScramExchange.class);

    private final Function<String, CompletionStage<User>> users;
    private final String serverNonce;
    private final Credentials credentials;
    private @Nullable Challenge challenge;

    /** @param login the verdict if the client proves that it has the password */
    record User(ScramKeys keys, Accepted login) {}

    private record Challenge(ScramMessage.First first, ScramKeys keys, Accepted login, String nonce, String text) {}

    /**
     * @param users returns the keys of a user, also of an unknown one
     * @param serverNonce random printable characters without a comma, new for each exchange
     * @param credentials for logs
     */
    ScramExchange(Function<String, CompletionStage<User>> users, String serverNonce, Credentials credentials) {
        this.users = users;
        this.serverNonce = serverNonce;
        this.credentials = credentials;
    }

    @Override
    public CompletionStage<Step> next(@Nullable Payload data) {
        Challenge sent = challenge;
        try {
            if (sent != null) {
                return CompletableFuture.completedStage(verify(ScramMessage.Final.parse(data), sent));
            }
            ScramMessage.First first = ScramMessage.First.parse(data);
            return users.apply(first.user()).thenApply(user -> challenge(first, user));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedStage(refused(e.getMessage()));
        }
    }

    private Step challenge(ScramMessage.First first, User user) {
        ScramKeys keys = user.keys();
        String nonce = first.nonce() + serverNonce;
        String text = "r=" + nonce + "," + keys.attributes();
        challenge = new Challenge(first, keys, user.login(), nonce, text);
        return new Continue(Payload.ofUtf8(text));
    }

    private Step verify(ScramMessage.Final last, Challenge sent) {
        String header = Base64.getEncoder().encodeToString(sent.first().header().getBytes(StandardCharsets.UTF_8));
        if (!last.channelBinding().equals(header)) {
            return refused("the channel binding differs from that of the first message");
        }
        if (!last.nonce().equals(sent.nonce())) {
            return refused("the nonce differs from that of the gateway");
        }
        byte[] authMessage =
                (sent.first().bare() + "," + sent.text() + "," + last.withoutProof()).getBytes(StandardCharsets.UTF_8);
        if (!sent.keys().isProof(last.proof().bytes(), authMessage)) {
            return refused("wrong password, or no such user with a hash for SCRAM");
        }
        String signature = Base64.getEncoder().encodeToString(sent.keys().signature(authMessage));
        return new Done(sent.login(), Payload.ofUtf8("v=" + signature));
    }

    private Step refused(@Nullable String reason) {
        LOG.debug("client={} remote={} SCRAM refused: {}", credentials.client(), credentials.remoteAddress(), reason);
        return new Done(new Refused(Cause.BAD_CREDENTIALS), null);
    }
}
