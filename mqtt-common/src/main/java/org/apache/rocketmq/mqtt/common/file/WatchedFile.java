// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.file;

import java.nio.file.Path;
import java.time.Duration;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;

/** @deprecated use {@link WatchedFiles#open} */
@Deprecated
public final class WatchedFile<T> {

    public static final Duration PAUSE = WatchedFiles.CHECK_INTERVAL;

    private final WatchedFiles<T> files;

    @FunctionalInterface
    public interface Reading<T> {
        T read(byte[] content);
    }

    public record Reloads(Counter good, Counter bad) {}

    private WatchedFile(WatchedFiles<T> files) {
        this.files = files;
    }

    public static <T> WatchedFile<T> open(Path path, Reading<T> reading, Reloads reloads) {
        return new WatchedFile<>(WatchedFiles.open(path, reading::read, reloads.good(), reloads.bad()));
    }

    public T current() {
        return files.current();
    }

    public void look() {
        files.reloadIfChanged();
    }
}
