// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.users;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.process.Jvm;
import org.apache.rocketmq.mqtt.cs.auth.PasswordHash;
import org.apache.rocketmq.mqtt.embedded.EmbeddedProcess;
import org.apache.rocketmq.mqtt.launcher.PasswdMain;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UsersFileTest {

    @TempDir
    Path folder = Path.of("");

    private Path path = Path.of("");
    private UsersFile users = new UsersFile(path);

    @BeforeEach
    void open() {
        path = folder.resolve("users");
        users = new UsersFile(path);
    }

    private boolean put(String user, String password) throws IOException {
        return users.put(user, PasswordHash.of(Host.system(), password.getBytes(StandardCharsets.UTF_8)));
    }

    private List<String> lines() throws IOException {
        return Files.readAllLines(path);
    }

    private static boolean matches(String line, String user, String password) {
        return line.startsWith(user + ":")
                && PasswordHash.parse(line.substring(user.length() + 1))
                        .matches(password.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void addsAndChangesUsersAndKeepsOtherLines() throws IOException {
        assertThat(put("alice", "one")).isFalse();
        assertThat(put("bob", "two")).isFalse();
        List<String> before = lines();
        Files.write(path, List.of("# people", before.get(0), "", before.get(1)));

        assertThat(put("alice", "three")).isTrue();

        assertThat(lines()).hasSize(4).startsWith("# people").endsWith("", before.get(1));
        assertThat(matches(lines().get(1), "alice", "three")).isTrue();
        assertThat(matches(lines().get(1), "alice", "one")).isFalse();
    }

    @Test
    void changesAFileInAnotherEncoding() throws IOException {
        put("alice", "one");
        String before = Files.readString(path);
        Files.writeString(path, "\uFEFF" + before.replace("\n", "\r\n"), StandardCharsets.UTF_16LE);

        assertThat(put("alice", "two")).isTrue();

        assertThat(lines()).hasSize(1);
        assertThat(matches(lines().get(0), "alice", "two")).isTrue();
    }

    @Test
    void deletesUsers() throws IOException {
        put("alice", "one");
        put("alice2", "two");

        assertThat(users.delete("alice")).isTrue();
        assertThat(users.delete("alice")).isFalse();
        assertThat(lines()).singleElement().asString().startsWith("alice2:");
    }

    @Test
    void onlyTheOwnerCanReadTheFile() throws IOException {
        Files.createFile(path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")));

        put("alice", "one");

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                .isEqualTo("rw-------");
        try (var files = Files.list(folder)) {
            assertThat(files).containsExactlyInAnyOrder(path, folder.resolve(".users.lock"));
        }
    }

    /** Starts the command, which reads the password "secret". */
    private Process passwd(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Jvm.JAVA,
                "-Xmx128m",
                "-cp",
                System.getProperty("java.class.path"),
                PasswdMain.class.getName(),
                "-f",
                path.toString()));
        command.addAll(1, EmbeddedProcess.SHORT_LIVED);
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(Files.createTempFile(folder, "output", "").toFile())
                .start();
        try (Writer typed = process.outputWriter(StandardCharsets.UTF_8)) {
            typed.write("secret\n");
        }
        return process;
    }

    @Test
    void commandWritesKeysForScram() throws Exception {
        assertThat(passwd("--stdin", "--scram", "alice").waitFor()).isZero();
        assertThat(passwd("--stdin", "--scram", "\uFB01sh").waitFor())
                .as("SCRAM clients would send another name")
                .isEqualTo(64);

        assertThat(lines()).singleElement().asString().startsWith("alice:$scram-sha-256$");
        assertThat(matches(lines().get(0), "alice", "secret")).isTrue();
    }

    /** Each process reads the file and writes all of it again. */
    @Test
    @Tag("slow")
    void concurrentChangesAreAllKept() throws Exception {
        List<Process> all = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            all.add(passwd("--stdin", "user-" + i));
        }
        for (Process process : all) {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).isZero();
        }

        assertThat(lines())
                .hasSize(6)
                .extracting(line -> line.substring(0, line.indexOf(':')))
                .doesNotHaveDuplicates();
    }

    @Test
    void changesTheTargetOfALink() throws IOException {
        Path real = Files.createDirectories(folder.resolve("secrets")).resolve("users");
        Files.createFile(real);
        Files.createSymbolicLink(path, real);

        put("alice", "one");

        assertThat(path).isSymbolicLink();
        assertThat(Files.readAllLines(real)).hasSize(1);
    }

    @Test
    void doesNotChangeAFileWithAFault() throws IOException {
        Files.writeString(path, "# people\nalice:secret\n");

        assertThatThrownBy(() -> put("bob", "two"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(path + ": line 2: ");
        assertThat(path).hasContent("# people\nalice:secret\n");
    }
}
