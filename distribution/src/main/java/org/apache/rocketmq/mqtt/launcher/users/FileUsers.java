// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.users;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.api.report.AccessSource;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.cs.auth.PasswordHash;
import org.apache.rocketmq.mqtt.cs.auth.Users;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file of users and the hashes of passwords, for the REST API. Safe for any thread.
 *
 * @param inUse the last valid contents of the file; empty if an extension has replaced the authenticators
 */
public record FileUsers(Path path, Supplier<Optional<Users>> inUse) implements AccessSource.Users {
    private static final Logger LOG = LoggerFactory.getLogger(FileUsers.class);

    /** Includes a user whom {@code passwd} has just added. A damaged file must not prevent a revocation. */
    @Override
    public List<String> names() {
        Set<String> names = new HashSet<>(inUse.get().map(Users::names).orElse(Set.of()));
        try {
            names.addAll(new UsersFile(path).names());
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("file={} cannot be read, its last valid users count: {}", path, e.toString());
        }
        return List.copyOf(names);
    }

    @Override
    public @Nullable String hashInFile(String name) {
        return inUse.get()
                .map(users -> users.find(name))
                .map(PasswordHash::text)
                .orElse(null);
    }

    @Override
    public String hashOf(String name, String password, boolean isForScram, @Nullable String stored) {
        Optional<PasswordHash> present = stored == null
                ? inUse.get().map(users -> users.find(name))
                : Optional.of(stored)
                        .filter(value -> !value.equals(AccessStore.REVOKED))
                        .map(PasswordHash::parse);
        PasswordHash hash = Users.hashFor(
                Host.system(), password.getBytes(StandardCharsets.UTF_8), isForScram, present.orElse(null));
        Users.check(name, hash);
        return hash.text();
    }

    @Override
    public void check(String name, String hash) {
        Users.check(name, PasswordHash.parse(hash));
    }

    public String digest() {
        return Long.toHexString(inUse.get().map(Users::digest).orElse(0L));
    }
}
