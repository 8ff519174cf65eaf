// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.packaged;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.apache.rocketmq.mqtt.launcher.release.Build;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the archives of this build, after the packaging. */
@Tag("packaged")
final class ArchiveTest {

    private static final Pattern FOR_LINUX = Pattern.compile("(?!freebsd/).*(x86_64|amd64|linux64|aarch_?64).*\\.so");
    private static final Pattern GLIBC = Pattern.compile("GLIBC_2\\.(\\d+)");

    @Test
    void eachLibraryIsPackagedOnce() throws Exception {
        List<String> libraries = entries("").stream()
                .filter(entry -> entry.endsWith(".jar"))
                .map(entry -> Path.of(entry).getFileName().toString())
                .filter(name -> !name.equals("shared.jar")) // there is one for each class path, without classes
                .toList();

        assertThat(libraries).hasSizeGreaterThan(100).doesNotHaveDuplicates();
    }

    @Test
    void archiveWithoutRocketMqHasAllOtherFiles() throws Exception {
        List<String> all = entries("");

        assertThat(entries("-no-embedded"))
                .containsExactlyInAnyOrderElementsOf(all.stream()
                        .filter(entry -> !entry.startsWith("lib-embedded/"))
                        .toList())
                .hasSizeLessThan(all.size());
    }

    @Test
    void archiveAndItsFolderAreNamedByTheBuild() throws Exception {
        Properties build = new Properties();
        Path file = Path.of("target/classes/org/apache/rocketmq/mqtt/launcher/version.properties");
        build.load(new StringReader(Files.readString(file)));
        String name = "rocketmq-mqtt-" + build.getProperty("build.name");

        assertThat(name).matches("rocketmq-mqtt-\\d+\\.\\d+\\.\\d+((-SNAPSHOT)?-(src)?[0-9a-f]{8,})?");
        for (String suffix : List.of("", "-no-embedded")) {
            Outcome listed = Outcome.of(new ProcessBuilder("tar", "-tzf", "target/" + name + suffix + ".tar.gz"));
            assertThat(listed.output().lines())
                    .contains(name + "/bin/mqadmin")
                    .anyMatch(entry -> entry.contains("/rocketmq-tools-"))
                    .allMatch(entry -> entry.startsWith(name + "/"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mqtt.sh", "meta.sh", "front.sh", "mqttctl", "mqadmin", "example.sh"})
    void eachScriptPrintsTheVersionAndTheCommit(String script) throws Exception {
        Build build = Build.read();
        String path = PackagedGateway.FOLDER.resolve("bin").resolve(script).toString();

        Outcome printed = Outcome.of(new ProcessBuilder(path, "--version"));

        assertThat(build.id()).matches("(src)?[0-9a-f]{8,}");
        assertThat(printed.exitCode()).isZero();
        assertThat(printed.output().lines()).contains("rocketmq-mqtt " + build.version() + "+" + build.id());
    }

    /** The test cannot run the libraries for other platforms. */
    @ParameterizedTest
    @CsvSource({
        "rocksdbjni, librocksdbjni-linux64.so, librocksdbjni-linux-aarch64.so, librocksdbjni-osx-x86_64.jnilib, librocksdbjni-osx-arm64.jnilib",
        "zstd-jni, linux/amd64/, linux/aarch64/, darwin/x86_64/, darwin/aarch64/",
        "lz4-java, linux/amd64/, linux/aarch64/, darwin/x86_64/, darwin/aarch64/"
    })
    void containsTheNativeLibraryForEachPlatform(
            String library, String linux, String linuxArm, String macos, String macosArm) throws IOException {
        try (Stream<Path> files = Files.list(PackagedGateway.FOLDER.resolve("lib"));
                JarFile jar = new JarFile(
                        files.filter(file -> file.getFileName().toString().startsWith(library))
                                .findFirst()
                                .orElseThrow()
                                .toFile())) {
            List<String> names = jar.stream().map(Object::toString).toList();
            assertThat(List.of(linux, linuxArm, macos, macosArm))
                    .allSatisfy(wanted -> assertThat(names).anyMatch(name -> name.contains(wanted)));
        }
    }

    /** A native library names each version of glibc that it needs. docs/start/installation.md has the limits. */
    @Test
    void nativeLibrariesNeedNoNewerGlibc() throws IOException {
        Map<String, Integer> needed = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(PackagedGateway.FOLDER.resolve("lib"), "*.jar")) {
            for (Path file : files) {
                try (JarFile jar = new JarFile(file.toFile())) {
                    for (JarEntry entry : Collections.list(jar.entries())) {
                        if (FOR_LINUX.matcher(entry.getName()).matches()) {
                            needed.put(entry.getName(), minorOfGlibc(jar, entry));
                        }
                    }
                }
            }
        }

        assertThat(needed)
                .hasSizeGreaterThan(15)
                .allSatisfy((name, minor) ->
                        assertThat(minor).as(name).isBetween(1, name.endsWith("quiche42_linux_aarch_64.so") ? 32 : 17));
    }

    private static int minorOfGlibc(JarFile jar, JarEntry library) throws IOException {
        try (InputStream content = jar.getInputStream(library)) {
            return GLIBC.matcher(new String(content.readAllBytes(), ISO_8859_1))
                    .results()
                    .mapToInt(version -> Integer.parseInt(version.group(1)))
                    .max()
                    .orElse(0);
        }
    }

    @Test
    void eachLibraryHasItsLicenceTextsAndTheIndexIsCurrent() throws IOException {
        assertThat(LicenceIndex.problemsIn(PackagedGateway.FOLDER))
                .as("distribution/licenses/INDEX.txt")
                .isEmpty();
    }

    @Test
    void archivesHaveTheLicenceTexts() throws Exception {
        try (Stream<Path> files = Files.walk(PackagedGateway.FOLDER.resolve("licenses"))) {
            assertThat(entries("-no-embedded"))
                    .containsAll(files.filter(Files::isRegularFile)
                            .map(file -> PackagedGateway.FOLDER.relativize(file).toString())
                            .toList());
        }
    }

    /** The files of an archive, without its outermost folder. */
    private static List<String> entries(String suffix) throws Exception {
        List<Path> archives;
        try (Stream<Path> files = Files.list(Path.of("target"))) {
            archives = files.filter(file -> file.getFileName().toString().endsWith(suffix + ".tar.gz"))
                    .filter(file -> !suffix.isEmpty() || !file.toString().contains("-no-embedded"))
                    .toList();
        }
        assertThat(archives).hasSize(1);
        Outcome listed = Outcome.of(new ProcessBuilder(
                "tar", "-tzf", archives.get(0).toAbsolutePath().toString()));
        assertThat(listed.exitCode()).as(listed.output()).isZero();
        return listed.output()
                .lines()
                .filter(line -> !line.endsWith("/"))
                .map(line -> line.substring(line.indexOf('/') + 1))
                .toList();
    }
}
