// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps other users of the host out of a folder. The mode of the folder protects all files below it, also old ones. It
 * only takes rights away, and keeps the set-group-ID bit.
 */
public enum PrivateFolder {
    /** Only the owner has access. */
    DATA(0b000_111_111),

    /** The group keeps its access, for programs that collect logs. */
    LOGS(0b000_000_111);

    private static final Logger LOG = LoggerFactory.getLogger(PrivateFolder.class);

    private static final String MODE = "unix:mode";
    private static final String USER = "unix:uid";
    private static final int STICKY = 1 << 9;
    private static final int ALL_MODE_BITS = (1 << 12) - 1;
    private static final int ROOT = 0;

    private final int forbidden;

    PrivateFolder(int forbidden) {
        this.forbidden = forbidden;
    }

    /** Whether the path has rights that {@link #restrict} takes away. False if this process cannot reach the path. */
    public boolean isOpen(Path path) {
        try {
            return (modeOf(path) & forbidden) != 0;
        } catch (IOException e) {
            LOG.debug("{} has no mode", path, e);
            return false;
        }
    }

    /** Does not fail, because some mounted file systems have fixed modes, and a gateway must start with them. */
    public void restrict(Path folder) {
        try {
            if (isOpen(folder)) {
                restrict(folder, userOfNewFiles(folder));
            }
        } catch (IOException e) {
            LOG.warn("{}: other users of the host may read it (expected: a mount that keeps them out)", folder, e);
        }
    }

    /**
     * A folder keeps its mode if it belongs to another user, as the root of a mounted volume does, or if several users
     * share it. Then the own entries are restricted, and the umask of the scripts protects later entries.
     */
    void restrict(Path folder, int self) throws IOException {
        int owner = (int) Files.getAttribute(folder, USER);
        Map<Path, Integer> entries = ownersOfEntries(folder);
        boolean isShared = (modeOf(folder) & STICKY) != 0
                || entries.values().stream().anyMatch(user -> user != owner && user != self && user != ROOT);
        if (!isShared && (owner == self || self == ROOT)) {
            removeRights(folder);
            return;
        }
        for (Map.Entry<Path, Integer> entry : entries.entrySet()) {
            if (entry.getValue() == self && !Files.isSymbolicLink(entry.getKey()) && isOpen(entry.getKey())) {
                removeRights(entry.getKey());
            }
        }
    }

    private void removeRights(Path path) throws IOException {
        Files.setAttribute(path, MODE, modeOf(path) & ~forbidden);
    }

    private static int modeOf(Path path) throws IOException {
        return (int) Files.getAttribute(path, MODE) & ALL_MODE_BITS;
    }

    /** The user of a container may have no name, and a network file system may store another ID. */
    private static int userOfNewFiles(Path folder) throws IOException {
        Path probe = Files.createTempFile(folder, ".", ".lock");
        try {
            return (int) Files.getAttribute(probe, USER);
        } finally {
            Files.delete(probe);
        }
    }

    private static Map<Path, Integer> ownersOfEntries(Path folder) throws IOException {
        List<Path> entries;
        try (Stream<Path> listed = Files.list(folder)) {
            entries = listed.toList();
        }
        Map<Path, Integer> owners = new HashMap<>();
        for (Path entry : entries) {
            try {
                owners.put(entry, (int) Files.getAttribute(entry, USER, LinkOption.NOFOLLOW_LINKS));
            } catch (NoSuchFileException e) {
                LOG.debug("another process has deleted {}", entry, e);
            }
        }
        return owners;
    }
}
