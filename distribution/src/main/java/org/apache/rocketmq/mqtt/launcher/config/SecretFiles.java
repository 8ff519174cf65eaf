// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks the permissions of two kinds of files. Other users of this host must not read or change secret files: private
 * keys, password hashes, and configuration files that set a secret. They must not change trusted files: certificates of
 * authorities, public keys, and rules. A file is safe if others cannot enter one of the folders above it. File systems
 * without POSIX permissions are not checked.
 */
final class SecretFiles {

    private static final List<Key<String>> SECRET = List.of(
            ListenerKeys.TLS_KEY,
            RocketMqKeys.TLS_KEY,
            ClusterKeys.PEER_TLS_KEY,
            FrontKeys.TLS_KEY,
            MetaKeys.TLS_KEY,
            AdminKeys.TLS_KEY,
            AuthKeys.PLUGIN_FILE,
            StoreKeys.PLUGIN_FILE,
            AclKeys.PLUGIN_FILE);

    private static final List<Key<String>> TRUSTED = List.of(
            ListenerKeys.TLS_CLIENT_CA,
            AuthKeys.JWT_KEYS_FILE,
            AclKeys.FILE,
            AdminKeys.API_TOKENS,
            ClusterKeys.PEER_TLS_TRUST,
            FrontKeys.TLS_TRUST,
            MetaKeys.TLS_TRUST);

    private SecretFiles() {}

    private enum Kind {
        SECRET("600", "read or change the secrets in it"),
        TRUSTED("go-w", "change it, and so decide which clients and hosts are trusted");

        private final String mode;
        private final String harm;

        Kind(String mode, String harm) {
            this.mode = mode;
            this.harm = harm;
        }
    }

    /**
     * If all users can access a file, that is a fault, or a warning with {@code secretFilesOpen}. If only its group
     * can, it is a warning.
     *
     * @param privateKeys more files of private keys, from {@code listeners}
     */
    static void check(Validation checked, List<Path> privateKeys) {
        Set<Path> secret = new LinkedHashSet<>(checked.values().secretFiles());
        secret.addAll(privateKeys);
        SECRET.forEach(key -> checked.path(key).ifPresent(secret::add));
        if (checked.get(AuthKeys.AUTH).contains(AuthKeys.FILE)) {
            checked.path(AuthKeys.USERS_FILE).ifPresent(secret::add);
        }
        Set<Path> trusted = new LinkedHashSet<>();
        TRUSTED.forEach(key -> checked.path(key).ifPresent(trusted::add));
        trusted.removeAll(secret);
        secret.forEach(file -> check(checked, file, Kind.SECRET));
        trusted.forEach(file -> check(checked, file, Kind.TRUSTED));
    }

    private static void check(Validation checked, Path file, Kind kind) {
        Set<PosixFilePermission> given = permissions(file);
        String remedy = "chmod " + kind.mode + " " + file;
        if (given.contains(PosixFilePermission.OTHERS_WRITE)
                || (kind == Kind.SECRET && given.contains(PosixFilePermission.OTHERS_READ))) {
            String fault = file + ": every user of this host can " + kind.harm;
            if (checked.get(ClusterKeys.SECRET_FILES_OPEN)) {
                checked.warn(fault + ", which secretFilesOpen=true allows");
            } else {
                checked.fault(
                        fault + " (expected: " + remedy + ", or secretFilesOpen=true if there are no other users)");
            }
        } else if (given.contains(PosixFilePermission.GROUP_WRITE)
                || (kind == Kind.SECRET && given.contains(PosixFilePermission.GROUP_READ))) {
            checked.warn(file + ": its group can " + kind.harm + " (expected: " + remedy
                    + ", unless the group has no other members)");
        }
    }

    /** The permissions of a file, without those of users who cannot enter all folders above it. */
    private static Set<PosixFilePermission> permissions(Path file) {
        try {
            Path real = file.toRealPath();
            Set<PosixFilePermission> given = new HashSet<>(Files.getPosixFilePermissions(real));
            for (Path above = real.getParent(); above != null; above = above.getParent()) {
                Set<PosixFilePermission> enter = Files.getPosixFilePermissions(above);
                if (!enter.contains(PosixFilePermission.OTHERS_EXECUTE)) {
                    given.removeAll(Set.of(PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_WRITE));
                    if (!enter.contains(PosixFilePermission.GROUP_EXECUTE)) {
                        given.removeAll(Set.of(PosixFilePermission.GROUP_READ, PosixFilePermission.GROUP_WRITE));
                    }
                }
            }
            return Collections.unmodifiableSet(given);
        } catch (IOException | UnsupportedOperationException e) {
            return Set.of(); // another check reports a missing file; some file systems have no permissions
        }
    }
}
