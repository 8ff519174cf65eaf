// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.file.FileSnapshot;
import org.apache.rocketmq.mqtt.common.file.WatchedFiles;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.jspecify.annotations.Nullable;

/** @deprecated use {@link WatchedFiles} */
@Deprecated
public final class FileWatch<T> {

    private final WatchedFiles<T> watched;
    private String lastError = "";

    @FunctionalInterface
    public interface Reading<T> {
        T read(FileContents contents, @Nullable T before);
    }

    public FileWatch(List<Path> files, Reading<T> reading, Consumer<String> complain) {
        List<Path> all = List.copyOf(files);
        Counter failed = amount -> complain.accept(lastError); // counts each error once
        watched = new WatchedFiles<>(
                all, false, (snapshot, before) -> read(reading, snapshot, all, before), amount -> {}, failed);
    }

    private T read(Reading<T> reading, FileSnapshot snapshot, List<Path> files, @Nullable T before) {
        try {
            return reading.read(new FileContents(snapshot, files), before);
        } catch (GatewayException | IllegalArgumentException e) {
            lastError = String.valueOf(e.getMessage());
            throw e;
        }
    }

    public T current() {
        return watched.current();
    }

    public boolean look() {
        return watched.reloadIfChanged();
    }
}
