// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.cs.auth.PasswordHash;
import org.apache.rocketmq.mqtt.launcher.process.Commands;
import org.apache.rocketmq.mqtt.launcher.users.UsersFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Arguments and exit codes of the Java commands behind the scripts. */
final class CommandsOfScriptsTest {

    @TempDir
    private Path home;

    /** The home folder has no configuration. */
    @ParameterizedTest
    @CsvSource({
        "'', 2", "add a:1, 2", "remove a:1, 2", "replace a:1 b:1, 2", "reset, 2",
        "add, 64", "add no-port, 64", "replace a:1, 64", "reset now, 64", "list, 64"
    })
    void membersTellsWrongUsageFromWrongConfiguration(String words, int exitCode) {
        String[] all = Stream.concat(
                        Stream.of("--conf", home.toString(), "--home", home.toString()),
                        Stream.of(words.split(" ")).filter(word -> !word.isEmpty()))
                .toArray(String[]::new);

        assertThat(Commands.run(new MembersMain(), all)).isEqualTo(exitCode);
    }

    @Test
    void userNameIsNoFileOfArgumentsAndTheLastFileApplies() throws IOException {
        Path users = home.resolve("users");
        String name = "@" + Files.writeString(home.resolve("arguments"), "bob");
        new UsersFile(users).put(name, PasswordHash.of(Host.system(), new byte[] {1}));

        assertThat(Commands.run(new PasswdMain(), "-f", "unused", "-f", users.toString(), name, "-d"))
                .isZero();

        assertThat(users).content().isBlank();
    }
}
