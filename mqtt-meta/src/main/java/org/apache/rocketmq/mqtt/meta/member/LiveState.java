// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.apache.ratis.util.FileUtils;
import org.apache.rocketmq.mqtt.meta.state.DataFormat;
import org.apache.rocketmq.mqtt.meta.state.MetaState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the state to which entries are applied, and replaces it by a snapshot. The thread that applies entries opens,
 * changes and replaces it; any thread may query it.
 *
 * <p>A damaged state is renamed to {@code state.damaged} and replaced by the latest snapshot. Without a snapshot, the
 * log is complete and rebuilds the state.
 */
final class LiveState {

    private static final Logger LOG = LoggerFactory.getLogger(LiveState.class);

    /** Files with this suffix never change, so two directories can share them. */
    private static final String SHARED = ".sst";

    private final Path directory;

    /** A marker file: the next start must not open this state. */
    private final Path damagedMarker;

    private final Path memberFolder;
    private final Runnable routesChanged;
    private volatile @Nullable MetaState state;

    LiveState(Path memberFolder, Runnable routesChanged) {
        this.memberFolder = memberFolder;
        this.directory = memberFolder.resolve("state");
        this.damagedMarker = directory.resolveSibling(directory.getFileName() + ".distrusted");
        this.routesChanged = routesChanged;
    }

    /** Opens the state, or the latest snapshot if that contains more entries. */
    void open(SnapshotStorage snapshots) throws IOException {
        MetaState opened = openOrReplace();
        Path latest = snapshots.latestDirectory();
        if (latest != null && snapshots.latestIndex() > opened.appliedIndex()) {
            opened.close();
            restore(latest);
            opened = MetaState.open(directory);
        }
        opened.onRouteChange(routesChanged);
        state = opened;
        boolean isNew = opened.appliedIndex() < 0;
        opened.onFormat(format -> recordFormat(format, isNew));
        routesChanged.run();
    }

    /** @param isNew no earlier release has used the folder, so its format is no news */
    private void recordFormat(int format, boolean isNew) {
        try {
            if (PartitionFile.raiseFormat(memberFolder, format) && !isNew) {
                LOG.info("{} has format {}: earlier releases refuse this folder", memberFolder, format);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Opens the state, or an empty one if it is damaged. */
    private MetaState openOrReplace() throws IOException {
        if (!Files.exists(damagedMarker)) {
            try {
                return MetaState.open(directory);
            } catch (DataFormat.TooNewException e) {
                throw new IOException(directory + ": " + e.getMessage(), e);
            } catch (RuntimeException e) { // any other exception means that the state is damaged
                LOG.error("the state is damaged and will be rebuilt directory={}", directory, e);
            }
        }
        rename(".damaged");
        Files.deleteIfExists(damagedMarker);
        LOG.warn("the state is rebuilt from the latest snapshot, if there is one, and the log directory={}", directory);
        return MetaState.open(directory);
    }

    /** Replaces the state by a copy of a snapshot. Large files are shared. */
    private void restore(Path snapshot) throws IOException {
        Path unfinished = directory.resolveSibling(directory.getFileName() + ".unfinished");
        FileUtils.deleteFully(unfinished);
        Files.createDirectories(unfinished);
        for (Path file : SnapshotStorage.files(snapshot)) {
            Path copy = unfinished.resolve(String.valueOf(file.getFileName()));
            if (copy.toString().endsWith(SHARED)) {
                Files.createLink(copy, file);
            } else {
                Files.copy(file, copy);
            }
        }
        Path old = rename(".old");
        Files.move(unfinished, directory);
        FileUtils.deleteFully(old);
    }

    /** Adds a suffix to the name of the directory, if it exists. Replaces an earlier directory with the new name. */
    private Path rename(String suffix) throws IOException {
        Path renamed = directory.resolveSibling(directory.getFileName() + suffix);
        FileUtils.deleteFully(renamed);
        if (Files.exists(directory)) {
            Files.move(directory, renamed);
        }
        return renamed;
    }

    /** Marks the state as damaged, so that the next start uses a snapshot. */
    void markDamaged() {
        try {
            Files.writeString(damagedMarker, "");
        } catch (IOException e) {
            LOG.error("the state cannot be marked as damaged directory={}", directory, e);
        }
    }

    /** The open state, for the thread that applies entries. */
    MetaState state() {
        MetaState open = state;
        if (open == null) {
            throw new IllegalStateException("the state is closed: " + directory);
        }
        return open;
    }

    /** The time of the last applied entry; empty while a snapshot replaces the state. */
    OptionalLong clockMillis() {
        MetaState open = state;
        return open == null ? OptionalLong.empty() : OptionalLong.of(open.clockMillis());
    }

    /** Null while a snapshot replaces the state. */
    @Nullable
    MetaState ifOpen() {
        return state;
    }

    void close() {
        MetaState open = state;
        state = null;
        if (open != null) {
            open.close();
        }
    }
}
