// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;

/**
 * The file {@code joining} of a member that has no complete copy of the metadata yet. With it, a restart continues to
 * join, and never votes with a part of the log.
 *
 * @param members addresses at which the partition was last known
 * @param addsItself whether this member needs no operator to be added; stored as {@code wasMember}
 * @param afterIndex a log index at which the partition did not list this member; {@link #NEVER} if none is known
 */
record JoinFile(List<String> members, boolean addsItself, long afterIndex) {

    static final String FILE = "joining";
    static final long NEVER = Long.MAX_VALUE;

    static boolean isIn(Path directory) {
        return Files.exists(directory.resolve(FILE));
    }

    static Optional<JoinFile> load(Path directory) throws IOException {
        if (!isIn(directory)) {
            return Optional.empty();
        }
        Properties values = new Properties();
        try (BufferedReader reader = Files.newBufferedReader(directory.resolve(FILE))) {
            values.load(reader);
            return Optional.of(new JoinFile(
                    PartitionFile.list(values.getProperty("members", "")),
                    Boolean.parseBoolean(values.getProperty("wasMember")),
                    Long.parseLong(values.getProperty("afterIndex", ""))));
        } catch (IllegalArgumentException e) {
            throw new IOException(directory.resolve(FILE) + ": not readable: " + e.getMessage(), e);
        }
    }

    void save(Path directory) throws IOException {
        String content = "members=" + String.join(",", members) + "\nwasMember=" + addsItself + "\nafterIndex="
                + afterIndex + "\n";
        AtomicFile.write(directory.resolve(FILE), content.getBytes(StandardCharsets.UTF_8));
    }

    static void delete(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(FILE));
    }

    /** Whether the leader has added the member with this configuration. Earlier ones can list its former self. */
    boolean isAddedBy(RaftConfiguration configuration, String self) {
        return configuration.getLogEntryIndex() > afterIndex
                && RaftMembers.names(configuration.getCurrentPeers()).contains(self);
    }
}
