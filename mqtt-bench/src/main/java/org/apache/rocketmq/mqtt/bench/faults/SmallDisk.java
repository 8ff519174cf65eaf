// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.mqtt.common.process.Outcome;

/**
 * A file system in memory that can be filled. It is mounted in a user namespace, which needs no root, and only processes
 * that {@link #enter()} it see it. A process that waits for its input holds the namespace, so the files outlive a killed
 * broker and end with this program.
 */
final class SmallDisk implements AutoCloseable {
    /** A broker refuses messages above 90 %. The rest is for those that it stores until it notices. */
    private static final double FULL = 0.92;

    private static final String MOUNTED = "mounted";

    private final Path folder;
    private final Process holder;

    private SmallDisk(Path folder, Process holder) {
        this.folder = folder;
        this.holder = holder;
    }

    /** @param folder absolute */
    static SmallDisk mount(Path folder, long bytes) throws IOException {
        Files.createDirectories(folder);
        String script = "mount -t tmpfs -o size=" + bytes + " tmpfs \"$0\" && echo " + MOUNTED + " && exec cat";
        Process holder = new ProcessBuilder(
                        "unshare", "--map-root-user", "--mount", "sh", "-c", script, folder.toString())
                .redirectErrorStream(true)
                .start();
        String answer = holder.inputReader(StandardCharsets.UTF_8).readLine();
        if (!MOUNTED.equals(answer)) {
            holder.destroyForcibly();
            throw new IOException("the fault full-disk needs user namespaces: " + answer);
        }
        return new SmallDisk(folder, holder);
    }

    /** The beginning of a command that sees the disk. */
    List<String> enter() {
        return List.of("nsenter", "--target=" + holder.pid(), "--user", "--mount", "--preserve-credentials", "--wd=.");
    }

    /** Writes a file, as another program on the host of a broker would. */
    void fill() throws IOException {
        var disk = fromOutside().toFile();
        long most = (long) (disk.getTotalSpace() * (1 - FULL));
        byte[] block = new byte[1 << 20];
        try (OutputStream out = Files.newOutputStream(ballast())) {
            while (disk.getUsableSpace() > most) {
                out.write(block);
            }
        }
    }

    void free() throws IOException {
        Files.deleteIfExists(ballast());
    }

    private Path ballast() {
        return fromOutside().resolve("ballast");
    }

    private Path fromOutside() {
        return Path.of("/proc/" + holder.pid() + "/root" + folder);
    }

    /** Leaves a copy of the files in the folder, to examine a failed run. */
    @Override
    public void close() throws IOException {
        try {
            free();
            Outcome copy = Outcome.of("cp", "-R", "--sparse=always", fromOutside() + "/.", folder.toString());
            if (copy.exitCode() != 0) {
                System.err.println(copy.output() + "the files of " + folder + " were not kept");
            }
        } finally {
            holder.destroyForcibly();
        }
    }
}
