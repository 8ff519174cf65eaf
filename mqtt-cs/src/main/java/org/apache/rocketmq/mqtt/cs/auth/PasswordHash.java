// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import com.password4j.Argon2Function;
import com.password4j.BcryptFunction;
import com.password4j.HashingFunction;
import com.password4j.types.Argon2;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.jspecify.annotations.Nullable;

/**
 * The salted hash of a password. New hashes use Argon2id with 19 MiB and two passes, as OWASP recommends; bcrypt and
 * each {@link ImportedHash} are accepted too.
 * With the keys for SCRAM-SHA-256, a user can also log in without sending the password. Immutable.
 */
public final class PasswordHash {

    private static final int MEMORY_KIB = 19_456;
    private static final int PASSES = 2;

    /** Only one lane, because the library would compute more lanes on its own threads. */
    private static final Pattern ARGON2ID = Pattern.compile(
            "\\$argon2id\\$v=19\\$m=(\\d{1,6}),t=(\\d{1,2}),p=1\\$[A-Za-z0-9+/]{11,86}\\$[A-Za-z0-9+/]{22,86}");

    private static final Pattern BCRYPT = Pattern.compile("\\$2[aby]\\$(\\d\\d)\\$[./A-Za-z0-9]{53}");

    /** The salt has 6 to 32 bytes. */
    private static final Pattern SCRAM = Pattern.compile("\\$scram-sha-256\\$i=(\\d{1,7})\\$((?:[A-Za-z0-9+/]{4}){2,10}"
            + "(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?)\\$([A-Za-z0-9+/]{43}=)\\$([A-Za-z0-9+/]{43}=)");

    /** Matches no known password. */
    static final PasswordHash DECOY =
            parse("$argon2id$v=19$m=" + MEMORY_KIB + ",t=" + PASSES + ",p=1$" + "A".repeat(22) + "$" + "A".repeat(43));

    private final String text;
    private final String description;
    private final Predicate<byte[]> check;
    private final @Nullable ScramKeys scram;
    private final int memoryBytes;

    private PasswordHash(String text, HashingFunction function) {
        this.text = text;
        this.description = function.toString();
        this.check = password -> function.check(password, text.getBytes(StandardCharsets.UTF_8));
        this.scram = null;
        this.memoryBytes = function instanceof Argon2Function argon2 ? argon2.getMemory() * 1_024 : 0;
    }

    private PasswordHash(String text, ScramKeys scram) {
        this.text = text;
        this.description = scram.toString();
        this.check = scram::matches;
        this.scram = scram;
        this.memoryBytes = 0;
    }

    private PasswordHash(String text, Predicate<byte[]> imported) {
        this.text = text;
        this.description = text.substring(0, text.indexOf('$', 1) + 1);
        this.check = imported;
        this.scram = null;
        this.memoryBytes = 0;
    }

    /** @throws IllegalArgumentException with the expected format */
    public static PasswordHash parse(String text) {
        Matcher argon2 = ARGON2ID.matcher(text);
        if (argon2.matches()) {
            inRange("m", argon2.group(1), 8, 65_536);
            inRange("t", argon2.group(2), 1, 16);
            return new PasswordHash(text, Argon2Function.getInstanceFromHash(text));
        }
        Matcher bcrypt = BCRYPT.matcher(text);
        if (bcrypt.matches()) {
            inRange("bcrypt cost", bcrypt.group(1), 4, 14);
            return new PasswordHash(text, BcryptFunction.getInstanceFromHash(text));
        }
        Matcher scram = SCRAM.matcher(text);
        if (scram.matches()) {
            inRange("i", scram.group(1), 4_096, 1_000_000);
            Base64.Decoder base64 = Base64.getDecoder();
            return new PasswordHash(
                    text,
                    new ScramKeys(
                            Integer.parseInt(scram.group(1)),
                            base64.decode(scram.group(2)),
                            base64.decode(scram.group(3)),
                            base64.decode(scram.group(4))));
        }
        Predicate<byte[]> imported = ImportedHash.parse(text);
        if (imported != null) {
            return new PasswordHash(text, imported);
        }
        throw new IllegalArgumentException("unknown hash format (expected: $argon2id$v=19$m=...,t=...,p=1$salt$hash, "
                + "bcrypt's $2b$cost$..., mosquitto's $6$ or $7$, or $scram-sha-256$i=...$salt$storedKey$serverKey)");
    }

    private static void inRange(String name, String digits, int min, int max) {
        int value = Integer.parseInt(digits);
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    "hash with " + name + "=" + value + " (expected: " + min + ".." + max + ")");
        }
    }

    /** Hashes a password with a random salt. Takes tens of milliseconds. */
    public static PasswordHash of(Host host, byte[] password) {
        byte[] salt = new byte[16];
        host.secrets().nextBytes(salt);
        Argon2Function argon2 = Argon2Function.getInstance(MEMORY_KIB, PASSES, 1, 32, Argon2.ID);
        return new PasswordHash(argon2.hash(password, salt).getResult(), argon2);
    }

    /** Derives the keys for SCRAM-SHA-256 with a random salt. Takes milliseconds. */
    public static PasswordHash ofScram(Host host, byte[] password) {
        ScramKeys keys = ScramKeys.of(host, password);
        return new PasswordHash(keys.text(), keys);
    }

    /** Takes tens of milliseconds, with every result. */
    public boolean matches(byte[] password) {
        return check.test(password);
    }

    /** The heap that {@link #matches} needs while it runs; 0 if it is little. */
    int memoryBytes() {
        return memoryBytes;
    }

    /** Returns null if the hash has another format. */
    @Nullable
    ScramKeys scram() {
        return scram;
    }

    /** The hash as text, for a file. */
    public String text() {
        return text;
    }

    @Override
    public String toString() {
        return "PasswordHash[" + description + "]";
    }
}
