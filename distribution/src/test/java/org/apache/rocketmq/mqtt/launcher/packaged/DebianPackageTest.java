// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.packaged;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.apache.rocketmq.mqtt.launcher.release.Build;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the content of the Debian package, without dpkg and without installing it. */
@Tag("packaged")
final class DebianPackageTest {

    private static final String VERSION = Build.read().version().replace("-SNAPSHOT", "~snapshot");
    private static final String PROGRAM = "usr/share/rocketmq-mqtt";

    @TempDir
    private static Path root;

    /** The package is an ar file: each member has a header of 60 bytes with its name and size. */
    @BeforeAll
    static void unpack() throws Exception {
        try (InputStream file = Files.newInputStream(Path.of("target/rocketmq-mqtt_" + VERSION + "_all.deb"))) {
            assertThat(file.readNBytes(8)).asString(StandardCharsets.US_ASCII).isEqualTo("!<arch>\n");
            for (String member : List.of("debian-binary", "control.tar.gz", "data.tar.gz")) {
                String header = new String(file.readNBytes(60), StandardCharsets.US_ASCII);
                assertThat(header).startsWith(member);
                int size = Integer.parseInt(header.substring(48, 58).strip());
                Files.write(root.resolve(member), file.readNBytes(size));
                file.skipNBytes(size % 2);
            }
        }
        run("tar", "-xpozf", "control.tar.gz");
        run("tar", "-xpozf", "data.tar.gz");
    }

    @Test
    void hasTheVersionAndTheLibrariesOfTheArchive() throws Exception {
        assertThat(Files.readAllLines(root.resolve("control"))).contains("Version: " + VERSION);
        assertThat(names(root.resolve(PROGRAM + "/lib"))).isEqualTo(names(PackagedGateway.FOLDER.resolve("lib")));
        assertThat(names(root.resolve(PROGRAM))).doesNotContain("data", "logs", "run");
        assertThat(run(root.resolve(PROGRAM + "/bin/mqtt.sh").toString(), "--version"))
                .contains(Build.read().id());
    }

    @Test
    void eachSettingIsAConffileThatOnlyItsOwnerCanRead() throws Exception {
        List<String> conffiles = Files.readAllLines(root.resolve("conffiles"));

        assertThat(conffiles)
                .containsExactlyInAnyOrderElementsOf(Stream.concat(
                                names(Path.of("../conf")).stream().map(name -> "/etc/rocketmq-mqtt/" + name),
                                Stream.of("/etc/default/rocketmq-mqtt", "/etc/default/rocketmq-mqtt-meta"))
                        .toList());
        for (String file : conffiles) {
            assertThat(mode(file.substring(1))).as(file).isEqualTo("rw-------");
        }
        assertThat(mode("etc/rocketmq-mqtt")).isEqualTo("rwxr-x---");
    }

    @Test
    void serviceOwnsItsSettingsAndNothingElse() throws Exception {
        assertThat(run("tar", "-tvzf", "data.tar.gz").lines())
                .isNotEmpty()
                .allSatisfy(line -> assertThat(line)
                        .containsPattern(
                                line.contains(" ./etc/rocketmq-mqtt/")
                                        ? " rocketmq-mqtt[/ ]+rocketmq-mqtt "
                                        : " root[/ ]+root "));
    }

    @ParameterizedTest
    @CsvSource({"rocketmq-mqtt, mqtt.sh", "rocketmq-mqtt-meta, meta.sh", "rocketmq-mqtt-front, front.sh"})
    void eachServiceHasAUnitAndACommand(String name, String script) throws IOException {
        assertThat(root.resolve("usr/lib/systemd/system/" + name + ".service"))
                .content()
                .contains("\nExecStart=/" + PROGRAM + "/bin/" + script + " start --foreground\n")
                .contains("\nUser=rocketmq-mqtt\n")
                .doesNotContain("/opt/");
        assertThat(root.resolve(PROGRAM + "/bin/" + script)).isExecutable();
        assertThat(root.resolve("usr/bin/" + name)).isExecutable();
    }

    @Test
    void eachCommandHasAManPage() throws IOException {
        assertThat(names(root.resolve("usr/bin"))).isNotEmpty().allSatisfy(command -> {
            Path page = root.resolve("usr/share/man/man1/" + command + ".1.gz");
            try (InputStream text = new GZIPInputStream(Files.newInputStream(page))) {
                assertThat(new String(text.readAllBytes(), StandardCharsets.UTF_8).replace("\\-", "-"))
                        .contains("\n.B " + command + "\n", "--help", "/" + PROGRAM + "/docs/README.md");
            }
        });
        assertThat(root.resolve(PROGRAM + "/docs/README.md")).isRegularFile();
    }

    @ParameterizedTest
    @ValueSource(strings = {"preinst", "postinst", "prerm", "postrm", "usr/bin/mqttctl"})
    void scriptIsExecutableAndValid(String script) throws Exception {
        assertThat(mode(script)).isEqualTo("rwxr-xr-x");
        assertThat(run("sh", "-n", script)).isEmpty();
    }

    private static String mode(String file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve(file)));
    }

    private static List<String> names(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private static String run(String... command) throws Exception {
        Outcome outcome = Outcome.of(new ProcessBuilder(command).directory(root.toFile()));
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
        return outcome.output();
    }
}
