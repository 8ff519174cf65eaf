// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.apache.rocketmq.mqtt.meta.state.DataFormat;

/**
 * The file {@code group} in the folder of a member, with facts about its partition that are not in the Raft log, and with
 * the {@link DataFormat} of the folder. Each start reads it before it changes anything.
 *
 * @param id id of the partition, created when the partition started
 * @param first members with which the partition started, used until the log contains the members; empty if this member was
 *     added later
 * @param configured address list of the last start
 */
record PartitionFile(RaftGroupId id, List<String> first, List<String> configured) {

    static final String FILE = "group";

    /**
     * Release d44a9946 does not look for a format. But it stops before its first write if the id is no UUID, and prints
     * a text of up to 36 characters in its place.
     */
    private static final String NO_ID = "this folder needs a later release";

    static PartitionFile startedWith(List<String> members) {
        return new PartitionFile(RaftGroupId.randomId(), members, members);
    }

    /** @throws IOException also if a later release has written the folder */
    static Optional<PartitionFile> load(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            Properties values = read(file);
            String id = values.getProperty(formatOf(values) > DataFormat.PLAIN ? "group" : "id", "");
            return Optional.of(new PartitionFile(
                    RaftGroupId.valueOf(UUID.fromString(id)),
                    list(values.getProperty("first", "")),
                    list(values.getProperty("configured", ""))));
        } catch (IllegalArgumentException | DataFormat.TooNewException e) {
            throw new IOException(file + ": not readable: " + e.getMessage(), e);
        }
    }

    /** Keeps the format of the folder. If the disk is full, the old file stays. */
    void save(Path directory) throws IOException {
        save(directory, formatIn(directory));
    }

    /** @return whether the folder had an older format */
    static boolean raiseFormat(Path directory, int format) throws IOException {
        if (format <= formatIn(directory)) {
            return false;
        }
        load(directory)
                .orElseThrow(
                        () -> new NoSuchFileException(directory.resolve(FILE).toString()))
                .save(directory, format);
        return true;
    }

    private void save(Path directory, int format) throws IOException {
        Properties values = new Properties();
        if (format > DataFormat.PLAIN) {
            values.setProperty("format", Integer.toString(format));
            values.setProperty("group", id.getUuid().toString());
            values.setProperty("id", NO_ID);
        } else {
            values.setProperty("id", id.getUuid().toString());
        }
        values.setProperty("first", String.join(",", first));
        values.setProperty("configured", String.join(",", configured));
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        values.store(content, "written by this member, not to be changed by hand");
        AtomicFile.write(directory.resolve(FILE), content.toByteArray());
    }

    static int formatIn(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        return Files.exists(file) ? formatOf(read(file)) : DataFormat.PLAIN;
    }

    private static int formatOf(Properties values) {
        String format = values.getProperty("format");
        return format == null ? DataFormat.PLAIN : DataFormat.checked(Integer.parseInt(format));
    }

    static Properties read(Path file) throws IOException {
        Properties values = new Properties();
        try (BufferedReader reader = Files.newBufferedReader(file)) {
            values.load(reader);
        }
        return values;
    }

    static List<String> list(String value) {
        return Arrays.stream(value.split(",")).filter(each -> !each.isEmpty()).toList();
    }
}
