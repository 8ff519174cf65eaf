// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;
import org.apache.rocketmq.mqtt.cs.Hmac;

/**
 * The keys that a server stores for SCRAM-SHA-256 instead of the password (RFC 5802 section 3). Immutable.
 */
@SuppressWarnings("ArrayRecordComponent")
record ScramKeys(int iterations, byte[] salt, byte[] storedKey, byte[] serverKey) {

    static final int KEY_LENGTH = 32;

    /** Each client calculates them at each login, and some are small devices. RFC 7677 requires at least 4,096. */
    private static final int ITERATIONS = 15_000;

    private static final int SALT_LENGTH = 16;
    private static final String HMAC = "HmacSHA256";

    /** Keys with the usual parameters that belong to no password. */
    static final ScramKeys EMPTY =
            new ScramKeys(ITERATIONS, new byte[SALT_LENGTH], new byte[KEY_LENGTH], new byte[KEY_LENGTH]);

    /** Derives keys with a random salt. Takes milliseconds. */
    static ScramKeys of(Host host, byte[] password) {
        byte[] salt = new byte[SALT_LENGTH];
        host.secrets().nextBytes(salt);
        return of(password, salt, ITERATIONS);
    }

    static ScramKeys of(byte[] password, byte[] salt, int iterations) {
        Hmac salted = new Hmac(HMAC, salted(password, salt, iterations));
        byte[] clientKey = salted.of("Client Key".getBytes(StandardCharsets.UTF_8));
        byte[] serverKey = salted.of("Server Key".getBytes(StandardCharsets.UTF_8));
        return new ScramKeys(iterations, salt, Sha256.digest().digest(clientKey), serverKey);
    }

    private static byte[] salted(byte[] password, byte[] salt, int iterations) {
        char[] prepared =
                SaslPrep.of(new String(password, StandardCharsets.UTF_8)).toCharArray();
        PBEKeySpec spec = new PBEKeySpec(prepared, salt, iterations, KEY_LENGTH * Byte.SIZE);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(spec)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new GatewayException(Category.FATAL, "this Java version does not support PBKDF2WithHmacSHA256", e);
        } finally {
            spec.clearPassword();
            Arrays.fill(prepared, ' ');
        }
    }

    /**
     * Returns keys with the parameters of these, for a user that does not exist.
     *
     * @param secret random numbers that are always the same for one user name, and that clients cannot predict
     */
    ScramKeys decoy(Hmac secret, String user) {
        byte[] name = user.getBytes(StandardCharsets.UTF_8);
        return new ScramKeys(
                iterations,
                Arrays.copyOf(secret.of(new byte[] {0}, name), salt.length),
                secret.of(new byte[] {1}, name),
                secret.of(new byte[] {2}, name));
    }

    /** Checks a password that the client sent itself. Takes milliseconds. */
    boolean matches(byte[] password) {
        return MessageDigest.isEqual(storedKey, of(password, salt, iterations).storedKey);
    }

    /** Checks the proof of a client that it knows the password. */
    boolean isProof(byte[] proof, byte[] authMessage) {
        byte[] clientKey = new Hmac(HMAC, storedKey).of(authMessage);
        for (int i = 0; i < KEY_LENGTH; i++) {
            clientKey[i] ^= proof[i];
        }
        return MessageDigest.isEqual(storedKey, Sha256.digest().digest(clientKey));
    }

    /** Returns the proof of the gateway that it knows these keys. */
    byte[] signature(byte[] authMessage) {
        return new Hmac(HMAC, serverKey).of(authMessage);
    }

    /** The attributes that a client needs to calculate the keys. */
    String attributes() {
        return "s=" + base64(salt) + ",i=" + iterations;
    }

    /** In the format of {@link PasswordHash}. */
    String text() {
        return "$scram-sha-256$i=" + iterations + "$" + base64(salt) + "$" + base64(storedKey) + "$"
                + base64(serverKey);
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    @Override
    public String toString() {
        return "ScramKeys[i=" + iterations + "]";
    }
}
