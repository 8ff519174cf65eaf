// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.util.FileUtils;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder {@code damaged} of a member, with the files that it did not trust at a start, and the reason. The member
 * reports the reason until an operator deletes the folder.
 */
record DamagedFiles(Path directory) {

    static final String FOLDER = "damaged";

    private static final Logger LOG = LoggerFactory.getLogger(DamagedFiles.class);

    private static final String REASON = "reason";
    private static final List<String> DATA = List.of("raft", "state", PartitionFile.FILE);

    private Path folder() {
        return directory.resolve(FOLDER);
    }

    /** Replaces the files of an earlier damage. */
    void begin(String reason) throws IOException {
        FileUtils.deleteFully(folder());
        Files.createDirectories(folder());
        AtomicFile.write(folder().resolve(REASON), reason.getBytes(StandardCharsets.UTF_8));
    }

    void add(Path file) throws IOException {
        Files.move(file, folder().resolve(String.valueOf(file.getFileName())));
    }

    /** Moves all metadata out of the way, so that the member gets it from these members again. */
    void setAside(String reason, List<String> members) throws IOException {
        LOG.error("{}; this member moves its metadata to {}, and gets it from the others", reason, folder());
        begin(reason);
        new JoinFile(members, false, JoinFile.NEVER).save(directory);
        for (String name : DATA) {
            if (Files.exists(directory.resolve(name))) {
                add(directory.resolve(name));
            }
        }
    }

    /** Undoes {@link #setAside}, and returns false if that was not called. */
    boolean takeBack() throws IOException {
        if (!Files.isDirectory(folder().resolve("raft"))) {
            return false;
        }
        deleteData(directory);
        for (String name : DATA) {
            if (Files.exists(folder().resolve(name))) {
                Files.move(folder().resolve(name), directory.resolve(name));
            }
        }
        return true;
    }

    /** Deletes the metadata in the folder of a member. */
    static void deleteData(Path directory) throws IOException {
        for (String name : DATA) {
            FileUtils.deleteFully(directory.resolve(name));
        }
    }

    /** The cause and the remedy, for operators. */
    Optional<String> problem() {
        Path file = folder().resolve(REASON);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        String reason;
        try {
            reason = Files.readString(file);
        } catch (IOException e) {
            reason = e.toString();
        }
        return Optional.of(
                "damaged metadata was set aside at a start (" + reason + "): check the disk, then delete " + folder());
    }
}
