// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TokensTest {

    private static final String LINE = "ci viewer " + Token.hashOf("secret");
    private static final Caller CI = new Caller("ci", Role.VIEWER);

    @TempDir
    private Path folder;

    private Path file() {
        return folder.resolve("api-tokens");
    }

    private Tokens open() {
        return new Tokens(file(), Map.of(), InstantSource.system(), new MemoryAccessStore().newFeed());
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,true", "UTF-16LE,true", "UTF-16LE,false", "UTF-16BE,true", "ISO-8859-1,false"})
    void readsFilesOfOtherEditors(String encoding, boolean hasMark) throws IOException {
        String text = (hasMark ? "\uFEFF" : "") + "# B\u00FCro\r\n" + LINE + "\r\n";
        Files.writeString(file(), text, Charset.forName(encoding));

        assertThat(open().find("secret")).isEqualTo(CI);
    }

    @Test
    void skipsCommentsAndAnyBlanks() throws IOException {
        Files.writeString(file(), " \t# indented\n\u00A0\n\t" + LINE.replace(' ', '\u00A0') + " # for the build\n");

        assertThat(open().find("secret")).isEqualTo(CI);
    }

    @Test
    void keepsTheTokensIfALineIsNotValid() throws IOException {
        Files.writeString(file(), LINE);
        Tokens tokens = open();

        Files.writeString(file(), "ci viewer");
        tokens.reload();

        assertThat(tokens.find("secret")).isEqualTo(CI);
    }
}
