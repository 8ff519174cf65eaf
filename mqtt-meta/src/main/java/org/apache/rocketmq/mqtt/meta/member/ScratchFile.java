// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** A file of one block beside the Raft log, which disappears with the process. One thread owns it. */
final class ScratchFile implements DiskTimer.Disk {

    private final Path file;
    private final ByteBuffer block = ByteBuffer.allocate(4_096);
    private @Nullable FileChannel channel;

    ScratchFile(Path directory) {
        this.file = directory.resolve("scratch");
    }

    @Override
    public void write() throws IOException {
        if (channel == null) {
            channel = FileChannel.open(
                    file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        }
        block.clear();
        while (block.hasRemaining()) {
            channel.write(block, block.position());
        }
        channel.force(false); // as the Raft log does
    }

    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
        }
    }
}
