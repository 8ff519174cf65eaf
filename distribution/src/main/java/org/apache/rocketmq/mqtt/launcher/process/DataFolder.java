// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A folder that only one process can use at a time. A lock on its file {@code lock} holds from {@link #open} to
 * {@link #close}, or until the process ends. One thread uses it at a time.
 */
public record DataFolder(Path path, FileChannel channel) implements AutoCloseable {

    public static final String LOCK = "lock";

    private static final Logger LOG = LoggerFactory.getLogger(DataFolder.class);

    /**
     * Creates a missing folder, and keeps other users of the host out.
     *
     * @throws StartException if another process uses it, or if it is not writable
     */
    public static DataFolder open(Path path) {
        Path absolute = path.toAbsolutePath().normalize();
        FileChannel channel = null;
        try {
            Files.createDirectories(absolute);
            channel = FileChannel.open(absolute.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (lock(channel) == null) {
                channel.close();
                throw StartException.folder(
                        absolute
                                + ": another process uses this folder (expected: it is stopped, or has its own MQTT_HOME)",
                        null);
            }
            PrivateFolder.DATA.restrict(absolute);
            return new DataFolder(absolute, channel);
        } catch (IOException e) {
            closeQuietly(channel);
            throw StartException.folder(absolute + ": cannot be written to: " + e, e);
        }
    }

    /** Null if the folder is already locked, by this process or another. */
    private static @Nullable FileLock lock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock();
        } catch (OverlappingFileLockException e) {
            LOG.debug("locked by this process", e);
            return null;
        }
    }

    @Override
    public void close() {
        closeQuietly(channel);
    }

    private static void closeQuietly(@Nullable FileChannel channel) {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            LOG.warn("lock file not closed", e);
        }
    }
}
