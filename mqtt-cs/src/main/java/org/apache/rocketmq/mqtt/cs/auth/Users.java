// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.file.FileText;
import org.apache.rocketmq.mqtt.common.internal.access.FileLogins;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.jspecify.annotations.Nullable;

/**
 * The users in a file. Each line contains a name, a colon and a {@link PasswordHash}; empty lines and lines that begin with
 * {@code #} are ignored. Immutable.
 */
public final class Users {

    private final Map<String, PasswordHash> hashes;
    private final PasswordHash decoy;
    private final ScramKeys scramDecoy;
    private final long digest;

    private Users(Map<String, PasswordHash> hashes, PasswordHash decoy, ScramKeys scramDecoy) {
        this.hashes = hashes;
        this.decoy = decoy;
        this.scramDecoy = scramDecoy;
        this.digest = hashes.entrySet().stream()
                .mapToLong(each -> (each.getKey().hashCode() * 2L + 1)
                        * each.getValue().text().hashCode())
                .sum();
    }

    public Set<String> names() {
        return hashes.keySet();
    }

    /** Equal for files with the same users and hashes, in any order. */
    public long digest() {
        return digest;
    }

    /** Checks a user like a line of a file. @throws IllegalArgumentException if it is not valid */
    public static void check(String name, PasswordHash hash) {
        refuseName(nameFault(name));
        if (hash.scram() != null) {
            refuseName(scramNameFault(name));
        }
    }

    /** Keeps a hash that fits already, because another would end the connections of the user. Takes tens of milliseconds. */
    public static PasswordHash hashFor(Host host, byte[] password, boolean isForScram, @Nullable PasswordHash present) {
        if (present != null && (present.scram() != null) == isForScram && present.matches(password)) {
            return present;
        }
        return isForScram ? PasswordHash.ofScram(host, password) : PasswordHash.of(host, password);
    }

    /** @throws IllegalArgumentException with the file and the invalid line number, but without its content */
    public static Users of(Path file, byte[] content) {
        try {
            return parse(content);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
        }
    }

    /** The same for a file that is about to be used beside tenants. */
    public static Users of(Path file, byte[] content, FileLogins logins) {
        Users users = of(file, content);
        logins.refuseInUsers(file.toString(), users.names());
        return users;
    }

    static Users parse(byte[] content) {
        List<String> lines = FileText.of(content).lines().toList();
        Map<String, PasswordHash> hashes = new HashMap<>();
        PasswordHash first = null;
        ScramKeys firstScram = null;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            try {
                String name = nameIn(line);
                PasswordHash hash = PasswordHash.parse(line.substring(name.length() + 1));
                if (hashes.put(name, hash) != null) {
                    throw new IllegalArgumentException("duplicate user");
                }
                first = first == null ? hash : first;
                ScramKeys scram = hash.scram();
                if (scram != null) {
                    refuseName(scramNameFault(name));
                    firstScram = firstScram == null ? scram : firstScram;
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("line " + (i + 1) + ": " + e.getMessage(), e);
            }
        }
        return new Users(
                Map.copyOf(hashes),
                first == null ? PasswordHash.DECOY : first,
                firstScram == null ? ScramKeys.EMPTY : firstScram);
    }

    /** Returns the user name in a line. A name may contain colons, a hash cannot. */
    public static String nameIn(String line) {
        int colon = line.lastIndexOf(':');
        if (colon <= 0) {
            throw new IllegalArgumentException("no user name (expected: user:hash)");
        }
        String name = line.substring(0, colon);
        refuseName(nameFault(name));
        return name;
    }

    /** Returns why a name cannot be written to the file; null if it can. */
    public static @Nullable String nameFault(String name) {
        if (name.startsWith("#") || !name.equals(name.strip())) {
            return "must not begin with #, or begin or end with white space";
        }
        return ClientId.fault(name);
    }

    /**
     * Returns why a user cannot log in with SCRAM, or null. SCRAM clients replace some characters of a name before they
     * send it.
     */
    public static @Nullable String scramNameFault(String name) {
        return SaslPrep.of(name).equals(name)
                ? null
                : "contains characters that SCRAM replaces (expected: normal form NFKC, without invisible characters)";
    }

    private static void refuseName(@Nullable String fault) {
        if (fault != null) {
            throw new IllegalArgumentException("user name: " + fault);
        }
    }

    public @Nullable PasswordHash find(String name) {
        return hashes.get(name);
    }

    /** Hash to compare for an unknown user. Takes as long as that of the first user. */
    PasswordHash decoy() {
        return decoy;
    }

    /** Keys with the parameters of the first user that has some. */
    ScramKeys scramDecoy() {
        return scramDecoy;
    }
}
