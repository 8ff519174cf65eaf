// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.tls;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import org.apache.rocketmq.mqtt.common.file.FileSnapshot;

/** @deprecated use {@link FileSnapshot} */
@Deprecated
public final class FileContents {

    private final FileSnapshot snapshot;

    FileContents(FileSnapshot snapshot, Collection<Path> files) {
        files.forEach(snapshot::of); // throws if a file could not be read
        this.snapshot = snapshot;
    }

    public static FileContents of(Collection<Path> files) {
        return new FileContents(new FileSnapshot(List.copyOf(files)), files);
    }

    FileSnapshot snapshot() {
        return snapshot;
    }

    @Override
    public String toString() {
        return snapshot.toString();
    }
}
