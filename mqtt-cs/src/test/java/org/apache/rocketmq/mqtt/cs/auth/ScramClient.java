// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The client's side of SCRAM-SHA-256, calculated without the classes of the gateway (RFC 5802 section 3). */
public final class ScramClient {

    private static final Pattern CHALLENGE = Pattern.compile("r=([^,]+),s=([^,]+),i=(\\d+)");

    private final String header;
    private final String bare;
    private final String password;
    private String expectedFinal = "";

    /**
     * @param header such as {@code n,,}
     * @param bare such as {@code n=alice,r=abc}
     */
    ScramClient(String header, String bare, String password) {
        this.header = header;
        this.bare = bare;
        this.password = password;
    }

    public ScramClient(String user, String password) {
        this("n,,", "n=" + user.replace("=", "=3D").replace(",", "=2C") + ",r=fyko+d2lbbFgONRv9qkxdawL", password);
    }

    public String first() {
        return header + bare;
    }

    /** Answers the challenge of the server. */
    public String last(String challenge) {
        return last(challenge, "c=" + base64(utf8(header)) + ",r=" + attribute(challenge, 1));
    }

    /** @param withoutProof the answer up to the proof */
    String last(String challenge, String withoutProof) {
        byte[] salt = Base64.getDecoder().decode(attribute(challenge, 2));
        byte[] salted = salted(salt, Integer.parseInt(attribute(challenge, 3)));
        byte[] clientKey = hmac(salted, utf8("Client Key"));
        byte[] message = utf8(bare + "," + challenge + "," + withoutProof);
        byte[] proof = xor(clientKey, hmac(sha256(clientKey), message));
        expectedFinal = "v=" + base64(hmac(hmac(salted, utf8("Server Key")), message));
        return withoutProof + ",p=" + base64(proof);
    }

    /** What the server must send at the end to prove that it knows the user. */
    String expectedFinal() {
        return expectedFinal;
    }

    /** Returns the nonce (1), the salt (2) or the number of iterations (3). */
    static String attribute(String challenge, int number) {
        Matcher matcher = CHALLENGE.matcher(challenge);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("challenge: " + challenge + " (expected: " + CHALLENGE + ")");
        }
        return matcher.group(number);
    }

    private byte[] salted(byte[] salt, int iterations) {
        byte[] block = ByteBuffer.allocate(salt.length + Integer.BYTES)
                .put(salt)
                .putInt(1)
                .array();
        byte[] last = hmac(utf8(password), block);
        byte[] result = last;
        for (int i = 1; i < iterations; i++) {
            last = hmac(utf8(password), last);
            result = xor(result, last);
        }
        return result;
    }

    private static byte[] xor(byte[] one, byte[] other) {
        byte[] result = one.clone();
        for (int i = 0; i < result.length; i++) {
            result[i] ^= other[i];
        }
        return result;
    }

    private static byte[] hmac(byte[] key, byte[] message) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(message);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] sha256(byte[] message) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(message);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
