// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** Checks passwords against the hashes of mosquitto and EMQX. Generated passwords use one of these formats too. Immutable. */
final class ImportedHash {

    private static final String SALT_AND_HASH = "\\$(?<salt>[A-Za-z0-9+/=]{0,344})\\$(?<hash>[A-Za-z0-9+/=]{22,344})";
    private static final String DIGESTS = "(?<digest>md5|sha1|sha224|sha256|sha384|sha512)";
    private static final Pattern SALTED =
            Pattern.compile("\\$" + DIGESTS + "\\$(?<position>prefix|suffix|any)" + SALT_AND_HASH);
    private static final Pattern PBKDF2 =
            Pattern.compile("\\$pbkdf2-" + DIGESTS + "\\$(?<rounds>[1-9]\\d{0,5}|1000000)" + SALT_AND_HASH);

    private final String digest;
    private final byte[] salt;
    private final byte[] hash;

    private ImportedHash(Matcher parts) {
        digest = parts.group("digest").toUpperCase(Locale.ROOT);
        salt = Base64.getDecoder().decode(parts.group("salt"));
        hash = Base64.getDecoder().decode(parts.group("hash"));
    }

    /**
     * Returns the check for a hash; null if it has another format.
     *
     * @throws IllegalArgumentException if the hash is damaged
     */
    static @Nullable Predicate<byte[]> parse(String text) {
        Matcher salted = SALTED.matcher(text.startsWith("$6$") ? "$sha512$suffix" + text.substring(2) : text);
        // crypt(3) has another algorithm with the number 6, and no padding
        if (salted.matches() && (!text.startsWith("$6$") || text.endsWith("=="))) {
            ImportedHash parsed = new ImportedHash(salted).complete();
            String position = salted.group("position");
            return password -> parsed.matchesSalted(password, position);
        }
        Matcher pbkdf2 = PBKDF2.matcher(text.startsWith("$7$") ? "$pbkdf2-sha512" + text.substring(2) : text);
        if (pbkdf2.matches()) {
            ImportedHash parsed =
                    text.startsWith("$7$") ? new ImportedHash(pbkdf2).complete() : new ImportedHash(pbkdf2);
            int rounds = Integer.parseInt(pbkdf2.group("rounds"));
            return password -> MessageDigest.isEqual(parsed.hash, parsed.derive(password, rounds));
        }
        return null;
    }

    private ImportedHash complete() {
        int expected = newDigest().getDigestLength();
        if (hash.length != expected) {
            throw new IllegalArgumentException("hash of " + hash.length + " bytes (expected: " + expected + ")");
        }
        return this;
    }

    /** EMQX's files do not tell where the salt stood, or whether it was used. Each way needs the password. */
    private boolean matchesSalted(byte[] password, String position) {
        return switch (position) {
            case "prefix" -> isHashOf(salt, password);
            case "suffix" -> isHashOf(password, salt);
            default -> isHashOf(salt, password) || isHashOf(password, salt) || isHashOf(password, new byte[0]);
        };
    }

    private boolean isHashOf(byte[] first, byte[] second) {
        MessageDigest function = newDigest();
        function.update(first);
        return MessageDigest.isEqual(hash, function.digest(second));
    }

    private MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance(digest.replace("SHA", "SHA-"));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalArgumentException(digest + " (expected: a hash function of this JDK)", e);
        }
    }

    /** RFC 8018 section 5.2. The JDK's PBKDF2 takes only characters, but a password of MQTT may have any bytes. */
    private byte[] derive(byte[] password, int rounds) {
        Mac mac = newMac(password);
        byte[] key = new byte[hash.length];
        for (int from = 0; from < key.length; from += mac.getMacLength()) {
            byte[] block = ByteBuffer.allocate(salt.length + Integer.BYTES)
                    .put(salt)
                    .putInt(from / mac.getMacLength() + 1)
                    .array();
            for (int round = 0; round < rounds; round++) {
                block = mac.doFinal(block);
                for (int i = 0; i < block.length && from + i < key.length; i++) {
                    key[from + i] ^= block[i];
                }
            }
        }
        return key;
    }

    private Mac newMac(byte[] password) {
        try {
            Mac mac = Mac.getInstance("Hmac" + digest);
            // the JDK refuses an empty key, which HMAC fills with zeros
            mac.init(new SecretKeySpec(password.length == 0 ? new byte[1] : password, mac.getAlgorithm()));
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("no HMAC with " + digest, e);
        }
    }
}
