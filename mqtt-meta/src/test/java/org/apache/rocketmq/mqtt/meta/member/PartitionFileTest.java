// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PartitionFileTest {

    @TempDir
    private Path directory;

    @Test
    void staysIfTheDiskIsFull() throws IOException {
        PartitionFile before = PartitionFile.startedWith(List.of("a:1"));
        before.save(directory);

        // a process that cannot write anything to a file
        Process writer = new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -f 0; exec \"$0\" \"$@\"",
                        System.getProperty("java.home") + File.separator + "bin" + File.separator + "java",
                        "-XX:-UsePerfData",
                        "-cp",
                        System.getProperty("java.class.path"),
                        PartitionFileTest.class.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(writer.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(output).contains("IOException", "PartitionFile.save");
        assertThat(PartitionFile.load(directory)).contains(before);
        assertThat(directory.toFile().list()).containsExactly("group");
    }

    public static void main(String[] args) throws IOException {
        PartitionFile.startedWith(List.of("b:1")).save(Path.of(args[0]));
    }
}
