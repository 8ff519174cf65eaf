// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** Checks whether a configured file can be read. If it is missing, the user learns how to create it. */
final class FileCheck {

    private static final Set<Key<String>> OF_AUTHENTICATION = Set.of(AuthKeys.JWT_KEYS_FILE, AuthKeys.PLUGIN_FILE);
    private static final Set<Key<String>> OF_AUTHORIZATION = Set.of(AclKeys.FILE, AclKeys.PLUGIN_FILE);

    private FileCheck() {}

    /** What is expected in place of this file; empty if the file can be read. */
    static Optional<String> expected(Key<String> key, Path file, Path home) {
        if (Files.notExists(file)) {
            return Optional.of("a file that exists; " + origin(key, file, home));
        }
        return expected(file);
    }

    /** What is expected in place of an existing file; empty if the file can be read. */
    static Optional<String> expected(Path file) {
        if (Files.isDirectory(file)) { // a device such as /dev/null stands for an empty file
            return Optional.of("a file, not a folder");
        }
        return Files.isReadable(file)
                ? Optional.empty()
                : Optional.of("a file that the user " + System.getProperty("user.name") + " can read");
    }

    private static String origin(Key<String> key, Path file, Path home) {
        if (key.equals(AuthKeys.USERS_FILE)) {
            boolean isDefault = file.equals(home.resolve(key.fallback()));
            return "to create it: bin/mqtt.sh passwd " + (isDefault ? "" : "-f " + file + " ")
                    + "USER; or none, for stored users only";
        }
        String page = OF_AUTHENTICATION.contains(key)
                ? "docs/guides/authentication.md"
                : OF_AUTHORIZATION.contains(key)
                        ? "docs/guides/authorization.md"
                        : key.equals(StoreKeys.PLUGIN_FILE) ? "docs/guides/stores.md" : "docs/guides/tls.md";
        return "to create it, see " + page;
    }
}
