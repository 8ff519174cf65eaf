// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.apache.rocketmq.mqtt.launcher.process.Commands;
import org.apache.rocketmq.mqtt.launcher.process.Folders;
import org.apache.rocketmq.mqtt.meta.member.RaftExits;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code restore [--metadata-only] FILE} of both scripts. */
@Command(name = "restore")
final class RestoreMain implements Callable<Integer> {

    @Mixin
    final Folders folders = new Folders();

    @Option(names = "--metadata-only")
    boolean metadataOnly;

    @Parameters(paramLabel = "FILE")
    Path file = Path.of("");

    public static void main(String[] args) {
        RaftExits.disable(); // the metadata that it reads may be damaged
        Commands.exit(new RestoreMain(), args);
    }

    @Override
    public Integer call() throws IOException {
        Restore.run(file, folders, System.getenv(), metadataOnly).forEach(System.out::println);
        System.out.println(
                "Sessions are as they were at the backup: they get the messages since then again, and younger sessions"
                        + " are gone");
        System.out.println(
                "RocketMQ topics that are younger than the backup may be closed to devices now. After the start, open"
                        + " each with: mqttctl topics open NAME");
        System.out.println(
                "If a tenant was deleted and created again since the backup, delete it before its former users can"
                        + " connect");
        return 0;
    }
}
