// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded.queue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A folder for folders that are no longer used. A move is atomic and fast, while deleting 20,000 queues can take a
 * minute.
 */
record Trash(Path folder) {

    private static final Logger LOG = LoggerFactory.getLogger(Trash.class);

    void add(List<Path> unused) throws IOException {
        if (unused.isEmpty()) {
            return;
        }
        Path part = Files.createTempDirectory(Files.createDirectories(folder), null);
        for (int i = 0; i < unused.size(); i++) {
            Files.move(unused.get(i), part.resolve(Integer.toString(i)));
        }
    }

    /** Also deletes what an earlier run has left. */
    void emptyInBackground() {
        if (Files.exists(folder)) {
            Thread thread = new Thread(this::empty, "embedded-rocketmq-trash");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void empty() {
        try {
            delete(folder);
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("{} is not used, but cannot be deleted; the next start tries again", folder, e);
        }
    }

    static void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
