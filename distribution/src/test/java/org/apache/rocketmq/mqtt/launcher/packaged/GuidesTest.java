// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.packaged;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.launcher.pages.Page;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Follows the opening of each guide as a {@link Reader}, at one gateway. The opening is the text before the first heading,
 * and the numbered steps after it. Guides that link to access.md there come after that guide, which restarts the gateway
 * with passwords. Blocks that begin with {@code # conf/FILE} are added to that file before the start or the restart.
 */
@Tag("slow")
@Tag("packaged")
final class GuidesTest {

    private static final String ACCESS = "access.md";
    private static final String FILE = "# conf/";

    @TempDir
    private static Path home;

    private static Reader reader;

    /** The gateway that a guide begins with. */
    private enum Start {
        TUTORIAL,
        ACCESS_ITSELF,
        ACCESS
    }

    record Guide(String name, List<Page> opening) {

        static Guide of(Path page) throws IOException {
            return new Guide(
                    page.getFileName().toString(),
                    Page.sections(page).stream()
                            .takeWhile(section -> !section.text().get(0).matches("## \\D.*"))
                            .toList());
        }

        private Start start() {
            if (name.equals(ACCESS)) {
                return Start.ACCESS_ITSELF;
            }
            return opening.get(0).links().contains(ACCESS) ? Start.ACCESS : Start.TUTORIAL;
        }

        List<Page.Block> blocks(boolean files) {
            return opening.stream()
                    .flatMap(section -> section.blocks().stream())
                    .filter(block -> block.content().startsWith(FILE) == files)
                    .toList();
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /** TranslationsTest checks that a translation has the same commands. */
    static List<Guide> guides() throws IOException {
        Stream.Builder<Guide> guides = Stream.builder();
        for (Path page : Page.all().keySet()) {
            if (page.startsWith("docs/guides") && !page.toString().contains(".zh-CN")) {
                guides.add(Guide.of(page));
            }
        }
        return guides.build().sorted(Comparator.comparing(Guide::start)).toList();
    }

    @BeforeAll
    static void startTheGatewayOfTheTutorial() throws Exception {
        Reader.needs("mosquitto_rr", "mosquitto-clients");
        reader = new Reader(home);
        reader.run("cp -R '" + PackagedGateway.FOLDER.resolve("conf") + "' conf");
        configure(List.of(Start.TUTORIAL));
        reader.run("bin/mqtt.sh start --embedded");
    }

    private static void configure(List<Start> starts) throws IOException {
        for (Guide guide : guides()) {
            if (starts.contains(guide.start())) {
                for (Page.Block lines : guide.blocks(true)) {
                    addMissing(lines);
                }
            }
        }
    }

    private static void addMissing(Page.Block lines) throws IOException {
        Path file = home.resolve("conf").resolve(lines.lines().get(0).substring(FILE.length()));
        List<String> present = Files.readAllLines(file);
        List<String> missing = reader.withFreePorts(lines.content())
                .lines()
                .filter(line -> !present.contains(line))
                .toList();
        Files.write(file, missing, StandardOpenOption.APPEND);
    }

    @AfterEach
    void closeTerminals() throws Exception {
        reader.closeTerminals();
    }

    @AfterAll
    static void stop() throws Exception {
        if (reader != null) {
            reader.leave();
        }
    }

    @ParameterizedTest
    @MethodSource("guides")
    void beginsWithATaskAndCommandsThatPrintWhatThePageShows(Guide guide) throws Exception {
        assertThat(guide.opening.get(0).text())
                .as("a paragraph with the reader's task in %s", guide)
                .anyMatch(line -> line.matches("[A-Z].{40,}"));
        assertThat(guide.blocks(false))
                .as("a command and its output before the first heading of %s", guide)
                .anyMatch(block -> block.language().equals("sh"))
                .anyMatch(block -> block.language().startsWith("text"));
        switch (guide.name) {
            case ACCESS -> configure(List.of(Start.ACCESS_ITSELF, Start.ACCESS));
            case "bridge.md", "import.md" -> Reader.needs("mosquitto_passwd", "mosquitto");
            case "quic.md" -> assumeTrue(OS.LINUX.isCurrentOs(), "QUIC needs Linux");
            default -> {}
        }

        for (Page.Block block : guide.blocks(false)) {
            reader.follow(block);
        }
    }
}
