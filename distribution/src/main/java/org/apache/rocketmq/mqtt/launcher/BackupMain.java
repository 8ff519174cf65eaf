// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.apache.rocketmq.mqtt.launcher.process.Commands;
import org.apache.rocketmq.mqtt.launcher.process.Folders;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The command {@code backup FILE} of both scripts. */
@Command(name = "backup")
final class BackupMain implements Callable<Integer> {

    @Mixin
    final Folders folders = new Folders();

    @Parameters(paramLabel = "FILE")
    Path file = Path.of("");

    public static void main(String[] args) {
        Commands.exit(new BackupMain(), args);
    }

    @Override
    public Integer call() throws IOException {
        Backup.write(file, folders, System.getenv()).forEach(source -> System.out.println("saved " + source));
        System.out.println(file + " is written; it contains secrets");
        return 0;
    }
}
