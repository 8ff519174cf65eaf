// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.access;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.apache.rocketmq.mqtt.common.file.FileText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The changes of the audit log in a file, one line of JSON for each. Not for several threads; all methods block. */
final class AuditFile {

    private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);

    private static final Gson GSON = new GsonBuilder()
            .disableHtmlEscaping()
            .registerTypeAdapter(Instant.class, (JsonSerializer<Instant>)
                    (time, type, context) -> new JsonPrimitive(time.toString()))
            .registerTypeAdapter(Instant.class, (JsonDeserializer<Instant>)
                    (json, type, context) -> Instant.parse(json.getAsString()))
            .create();

    private final Path file;
    private final int kept;
    private int lines;

    /** Whether the file may end inside a line, as after a crash or with a full disk. */
    private boolean isTorn;

    /** @param kept the file has up to twice as many entries */
    AuditFile(Path file, int kept) {
        this.file = file;
        this.kept = kept;
    }

    /** The oldest first. Leaves out what cannot be read, so that the gateway starts. */
    List<AuditEntry> read() {
        List<AuditEntry> entries = new ArrayList<>();
        try {
            String text = Files.exists(file) ? FileText.ofAscii(Files.readAllBytes(file)) : "";
            isTorn = !text.isEmpty() && !text.endsWith("\n");
            text.lines().forEach(line -> parse(line, ++lines).ifPresent(entries::add));
        } catch (IOException e) {
            LOG.error("file={} is not readable, earlier changes are not shown: {}", file, e.toString());
        }
        return entries;
    }

    private Optional<AuditEntry> parse(String line, int number) {
        try {
            return Optional.ofNullable(GSON.fromJson(line, AuditEntry.class));
        } catch (RuntimeException e) { // from Gson, or from the constructor of the entry
            LOG.warn("file={} line={} is not an entry of the audit log, and is left out", file, number, e);
            return Optional.empty();
        }
    }

    /** @param latest what is to be kept, with the new entry */
    void add(AuditEntry entry, Collection<AuditEntry> latest) throws IOException {
        if (lines >= 2 * kept) {
            AtomicFile.writeSecret(file, bytes(latest, ""));
            lines = latest.size();
        } else {
            byte[] line = bytes(List.of(entry), isTorn ? "\n" : "");
            isTorn = true;
            Set<StandardOpenOption> options =
                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND);
            try (FileChannel channel = FileChannel.open(file, options, AtomicFile.OWNER_ONLY)) {
                Channels.newOutputStream(channel).write(line);
                channel.force(false);
            }
            lines++;
        }
        isTorn = false;
    }

    private static byte[] bytes(Collection<AuditEntry> entries, String before) {
        return entries.stream()
                .map(GSON::toJson)
                .collect(Collectors.joining("\n", before, "\n"))
                .getBytes(StandardCharsets.UTF_8);
    }
}
