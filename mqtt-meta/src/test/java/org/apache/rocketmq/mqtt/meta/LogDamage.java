// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Damages the Raft log of a stopped member. */
final class LogDamage {

    private LogDamage() {}

    /** Changes one byte of the first entry with a text, and returns its file. */
    static Path changeByteOf(Path member, String text) throws IOException {
        for (Path file : files(member)) {
            byte[] content = Files.readAllBytes(file);
            int at = new String(content, StandardCharsets.ISO_8859_1).indexOf(text);
            if (at >= 0) {
                content[at] ^= 1;
                return Files.write(file, content);
            }
        }
        throw new IllegalArgumentException("not in the log: " + text);
    }

    /** Fills the sector with the first occurrence of a text with zeros, as if the disk had not written it. */
    static void clearSectorOf(Path file, String text) throws IOException {
        byte[] content = Files.readAllBytes(file);
        int sector = new String(content, StandardCharsets.ISO_8859_1).indexOf(text) / 512;
        Arrays.fill(content, 512 * sector, 512 * (sector + 1), (byte) 0);
        Files.write(file, content);
    }

    static List<Path> files(Path member) throws IOException {
        try (Stream<Path> files = Files.walk(member.resolve("raft"))) {
            return files.filter(file -> String.valueOf(file.getFileName()).startsWith("log_"))
                    .sorted()
                    .toList();
        }
    }
}
