// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.packaged;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The check of the licences finds each kind of gap. {@link ArchiveTest} applies it to the build. */
final class LicenceIndexTest {

    private static final String INDEX = """
            An introduction.

            jars:     a-1.0.jar
                      b-*-2.0.jar
            licence:  MIT
            texts:    mit.txt
            in jar:   NOTICE
            """;

    @TempDir
    private Path installation;

    @BeforeEach
    void install() throws IOException {
        Files.createDirectory(installation.resolve("lib"));
        Files.writeString(
                Files.createDirectory(installation.resolve("licenses")).resolve("mit.txt"), "a text");
        addJar("a-1.0.jar", "NOTICE");
        addJar("b-core-2.0.jar", "NOTICE");
        addJar("mqtt-cs-1.0.jar", "Own.class");
    }

    @Test
    void acceptsACompleteIndex() throws IOException {
        assertThat(problems(INDEX)).isEmpty();
    }

    @Test
    void findsAnUpdatedLibrary() throws IOException {
        Files.move(installation.resolve("lib/a-1.0.jar"), installation.resolve("lib/a-1.1.jar"));

        assertThat(problems(INDEX)).containsExactly("a-1.0.jar: no such jar is shipped", "a-1.1.jar: no entry");
        assertThat(problems(INDEX.replace("a-1.0", "a-1.*"))).containsExactly("a-1.*.jar: no version");
    }

    @Test
    void findsMissingAndUnusedTexts() throws IOException {
        addJar("b-more-2.0.jar", "Other.class");

        assertThat(problems(INDEX.replace("mit.txt", "bsd.txt")))
                .containsExactly(
                        "bsd.txt: this text is missing",
                        "b-more-2.0.jar: does not contain NOTICE",
                        "mit.txt: no entry names this text");
    }

    @Test
    void onlyALicenceWithoutConditionsNeedsNoText() throws IOException {
        addJar("c-3.jar", "Other.class");

        assertThat(problems(INDEX + "\njars: c-3.jar\n")).containsExactly("c-3.jar: no licence");
        assertThat(problems(INDEX + "\njars: c-3.jar\nlicence: MIT\n")).containsExactly("c-3.jar: no text");
        assertThat(problems(INDEX + "\njars: c-3.jar\nlicence: MIT-0\n")).isEmpty();
    }

    private List<String> problems(String index) throws IOException {
        Files.writeString(installation.resolve("licenses/INDEX.txt"), index);
        return LicenceIndex.problemsIn(installation);
    }

    private void addJar(String name, String entry) throws IOException {
        try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(installation.resolve("lib/" + name)))) {
            jar.putNextEntry(new ZipEntry(entry));
        }
    }
}
