// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.chart;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.api.http.Json;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the latest starts and ends of gateways in a file. Safe for any thread; all methods may block. */
final class MarkFile {

    private static final Logger LOG = LoggerFactory.getLogger(MarkFile.class);
    private static final int MAX_MARKS = 500;

    private final Path file;
    private final List<Mark> marks = new ArrayList<>();

    private record Content(List<Mark> marks) {}

    MarkFile(Path file) {
        this.file = file;
        try {
            if (Files.exists(file)) {
                marks.addAll(Json.read(Files.readAllBytes(file), Content.class).marks());
            }
        } catch (IOException | RuntimeException e) { // a damaged file must not keep the gateway from starting
            LOG.warn("file={} is not readable, charts lack earlier restarts: {}", file, e.toString());
        }
    }

    synchronized void add(Mark mark) throws IOException {
        if (marks.contains(mark)) {
            return;
        }
        marks.add(mark);
        if (marks.size() > MAX_MARKS) {
            marks.remove(0);
        }
        Files.createDirectories(file.toAbsolutePath().getParent());
        AtomicFile.write(file, Json.write(new Content(marks)));
    }

    synchronized List<Mark> since(long millis) {
        return marks.stream().filter(each -> each.at().toEpochMilli() >= millis).toList();
    }
}
