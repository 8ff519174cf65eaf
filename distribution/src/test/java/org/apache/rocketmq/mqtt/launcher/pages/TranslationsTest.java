// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.pages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A Chinese page has the commands and code of its English page. Comments in Java are translated. */
final class TranslationsTest {

    private static final String CHINESE = ".zh-CN";
    private static final Pattern INDENTED_COMMAND = Pattern.compile("^ {4,}(\\S.*)");
    private static final Pattern HEADING_OR_TABLE_ROW = Pattern.compile("^(#+|\\|) ");

    record Translation(Page english, Page chinese) {
        @Override
        public String toString() {
            return chinese.path().toString();
        }
    }

    static List<Translation> translations() throws IOException {
        List<Translation> translations = new ArrayList<>();
        for (Page page : Page.all().values()) {
            String path = page.path().toString();
            if (path.contains(CHINESE)) {
                translations.add(new Translation(Page.of(path.replace(CHINESE, "")), page));
            }
        }
        translations.add(new Translation(
                Page.of(Page.ARCHIVE_README), Page.of(Page.ARCHIVE_README.replace(".md", CHINESE + ".md"))));
        return translations;
    }

    @ParameterizedTest
    @MethodSource("translations")
    void hasTheSameCommandsAndCode(Translation pages) {
        assertThat(blocks(pages.chinese)).containsExactlyElementsOf(blocks(pages.english));
        assertThat(pages.chinese.find(INDENTED_COMMAND))
                .containsExactlyElementsOf(pages.english.find(INDENTED_COMMAND));
        assertThat(pages.chinese.inlineCode()).hasSameElementsAs(pages.english.inlineCode());
    }

    @ParameterizedTest
    @MethodSource("translations")
    void hasAsManyHeadingsAndTableRows(Translation pages) {
        assertThat(pages.chinese.find(HEADING_OR_TABLE_ROW)).isEqualTo(pages.english.find(HEADING_OR_TABLE_ROW));
    }

    @ParameterizedTest
    @MethodSource("translations")
    void isLinkedBothWays(Translation pages) {
        assertThat(pages.english.links())
                .contains(pages.chinese.path().getFileName().toString());
        assertThat(pages.chinese.links())
                .contains(pages.english.path().getFileName().toString());
    }

    private static List<String> blocks(Page page) {
        return page.blocks().stream()
                .flatMap(block -> Stream.concat(Stream.of("```" + block.language()), block.lines().stream()))
                .map(line -> line.replaceFirst("(^|\\s)// .*", ""))
                .toList();
    }
}
