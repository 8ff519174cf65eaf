// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Tells the answer to a real request from an invented one. A client gets a {@code $reply/} topic with one more level: a
 * deadline and a signature, which each gateway can check without remembering the request. Safe for any thread.
 */
public final class ReplyProofs {

    /** See {@code SharedSecret}. */
    public static final String SECRET = "replies/secret/";

    private static final String ALGORITHM = "HmacSHA256";
    private static final int DEADLINE_DIGITS = 8;
    private static final int SIGNATURE_BYTES = 10;
    private static final Pattern PROOF = Pattern.compile("[0-9a-f]{" + (DEADLINE_DIGITS + 2 * SIGNATURE_BYTES) + "}");

    /** The longest wait of the REST API, which the expiry of its requests does not tell. Also covers unequal clocks. */
    private static final long GRACE_SECONDS = 300;

    private final LongSupplier clock;

    /** The first one signs. The last is this process's own, which serves until the shared one is known. */
    private volatile List<SecretKeySpec> keys;

    public ReplyProofs(Host host) {
        this(host::millis, host.newUuid());
    }

    ReplyProofs(LongSupplier clock, UUID ownSecret) {
        this.clock = clock;
        this.keys = List.of(keyOf(ownSecret.toString()));
    }

    /** For a gateway that shares no secret. */
    public static ReplyProofs local() {
        return new ReplyProofs(Host.system());
    }

    /** To be called once. */
    public void share(String secret) {
        SecretKeySpec own = keys.get(0);
        keys = List.of(keyOf(secret), own);
    }

    private static SecretKeySpec keyOf(String secret) {
        return new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), ALGORITHM);
    }

    /**
     * The message as a client gets it. A Response Topic that another client chose proves nothing. It is a local name, and its
     * proof is valid only in the tenant of the message.
     */
    public Message addTo(Message message) {
        TopicName topic = message.properties().responseTopic();
        if (topic == null
                || !topic.value().startsWith(TopicName.REPLY_PREFIX)
                || message.publisher() != null
                || proofAt(topic) >= 0) {
            return message;
        }
        long deadline = Math.max(message.properties().expiresAtMillis(), clock.getAsLong()) / 1_000 + GRACE_SECONDS;
        String signed =
                topic.value() + '/' + HexFormat.of().toHexDigits(Math.min(deadline, 0xFFFF_FFFFL), DEADLINE_DIGITS);
        String proven = signed + signatureOf(Tenant.of(message.topic()).qualify(signed), keys.get(0));
        return TopicName.fault(proven) != null
                ? message
                : message.with(message.properties().withResponseTopic(new TopicName(proven)));
    }

    /** Whether a gateway has handed this topic out. A late answer is no offence, so the deadline does not matter. */
    public boolean isGenuine(TopicName topic) {
        if (!topic.isReply()) {
            return false;
        }
        int proof = proofAt(topic);
        if (proof < 0) {
            return false;
        }
        String signed = topic.value().substring(0, proof + DEADLINE_DIGITS);
        byte[] shown = topic.value().substring(signed.length()).getBytes(StandardCharsets.UTF_8);
        return keys.stream()
                .anyMatch(key ->
                        MessageDigest.isEqual(shown, signatureOf(signed, key).getBytes(StandardCharsets.UTF_8)));
    }

    /**
     * The answer as its requester expects it; null if it is late, or there was no request.
     *
     * @param isOfClient false for the REST API, whose callers see requests without a proof
     */
    public @Nullable Message removeFrom(Message answer, boolean isOfClient) {
        String topic = answer.topic().value();
        int proof = proofAt(answer.topic());
        if (proof < 0) {
            return isOfClient ? null : answer;
        }
        boolean isLate =
                HexFormat.fromHexDigitsToLong(topic, proof, proof + DEADLINE_DIGITS) < clock.getAsLong() / 1_000;
        return isLate || !isGenuine(answer.topic())
                ? null
                : new Message(
                                new TopicName(topic.substring(0, proof - 1)),
                                answer.payload(),
                                answer.qos(),
                                answer.retain(),
                                answer.publisher())
                        .with(answer.properties())
                        .withUser(answer.user());
    }

    /** Where the last level begins; -1 unless it has the form of a proof. */
    private static int proofAt(TopicName topic) {
        int last = topic.value().lastIndexOf('/') + 1;
        return PROOF.matcher(topic.value().substring(last)).matches() ? last : -1;
    }

    private static String signatureOf(String text, SecretKeySpec key) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return HexFormat.of().formatHex(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)), 0, SIGNATURE_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java version does not support " + ALGORITHM, e);
        }
    }
}
