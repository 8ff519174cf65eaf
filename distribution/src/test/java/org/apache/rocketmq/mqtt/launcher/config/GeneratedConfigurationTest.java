// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.apache.rocketmq.mqtt.launcher.docs.GeneratedFile.cell;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.launcher.docs.GeneratedFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Generates docs/reference/configuration.md and the sample files in conf/ from the keys. */
final class GeneratedConfigurationTest {

    private static final int LINE_WIDTH = 120;

    private static final String COMMON_TITLE = "Keys that most sites set";

    /** They stand first, in the page and in their files, and not again in their groups. */
    private static final List<Key<?>> COMMON = Stream.of(
                    "NAMESRV_ADDR",
                    "rocketmqAccessKey",
                    "rocketmqSecretKey",
                    "openTopics",
                    "auth",
                    "username",
                    "secretKey",
                    "aclFile",
                    "clusterNodes",
                    "clusterSecret",
                    "mqttPort",
                    "mqttTlsPort",
                    "mqttWssPort",
                    "tlsCertificate",
                    "tlsKey",
                    "proxyFrom",
                    "amqpPort",
                    "exporterAddress",
                    "adminToken",
                    "sessionExpirySeconds")
            .<Key<?>>map(name -> Keys.ALL.stream()
                    .filter(key -> key.name().equals(name))
                    .findFirst()
                    .orElseThrow())
            .toList();

    private static final String COLUMNS = "| Key | Default | Values | Description |\n|---|---|---|---|\n";

    private static String header(String description) {
        return """
            # SPDX-License-Identifier: Apache-2.0
            #
            # %s
            #
            # A key after # is shown with its default. To change a value, remove the #, and start the gateway again.
            # Environment variables override this file: MQTT_MAX_CONN overrides maxConn. More: docs/reference/configuration.md
            """.formatted(description);
    }

    @Test
    void pageDescribesEachKey() throws IOException {
        GeneratedFile.checkPage("docs/reference/configuration.md", commonTables() + tables() + predecessorKeys());
    }

    @ParameterizedTest
    @EnumSource(ConfigFile.class)
    void sampleFileShowsEachDefault(ConfigFile file) throws IOException {
        StringBuilder text = new StringBuilder(header(file.description()));
        text.append("\n# ======== " + COMMON_TITLE + " ========\n");
        commonIn(file).forEach(key -> text.append('\n').append(sample(key)));
        text.append("\n# ======== All other keys ========\n");
        for (KeySection group : Keys.SECTIONS) {
            if (group.file() == file) {
                text.append("\n# ---- ").append(plain(group.title())).append(" ----\n");
                others(group).forEach(key -> text.append('\n').append(sample(key)));
            }
        }
        GeneratedFile.check("conf/" + file.fileName(), text.toString());
    }

    @Test
    void twentyKeysStandApart() {
        assertThat(COMMON).hasSize(20).doesNotHaveDuplicates().allMatch(Key::hasEffect);
    }

    @Test
    void sampleFilesCauseNoWarning() {
        assertThat(ConfigurationReader.read(Path.of("../conf"), Map.of()).warnings())
                .isEmpty();
    }

    private static Stream<Key<?>> commonIn(ConfigFile file) {
        return COMMON.stream().filter(key -> key.file() == file);
    }

    private static Stream<Key<?>> others(KeySection group) {
        return group.keys().stream().filter(key -> !COMMON.contains(key));
    }

    private static String commonTables() {
        StringBuilder text = new StringBuilder("## " + COMMON_TITLE + "\n");
        for (ConfigFile file : COMMON.stream().map(Key::file).distinct().toList()) {
            text.append("\nIn `conf/").append(file.fileName()).append("`:\n\n").append(COLUMNS);
            commonIn(file).forEach(key -> text.append(row(key)));
        }
        return text.toString();
    }

    /** Leads from a group to those of its keys that stand apart. */
    private static String seeAlso(KeySection group) {
        String names = group.keys().stream()
                .filter(COMMON::contains)
                .map(key -> "`" + key.name() + "`")
                .collect(Collectors.joining(", "));
        return names.isEmpty() ? "" : ", beside [" + names + "](#" + anchor(COMMON_TITLE) + ")";
    }

    private static String anchor(String title) {
        return title.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9 -]", "").replace(' ', '-');
    }

    private static String tables() {
        StringBuilder text = new StringBuilder();
        for (KeySection group : Keys.SECTIONS) {
            text.append("\n## ").append(group.title()).append("\n\n");
            text.append("In `conf/").append(group.file().fileName()).append('`');
            text.append(seeAlso(group)).append(":\n\n").append(COLUMNS);
            others(group).forEach(key -> text.append(row(key)));
        }
        return text.toString();
    }

    private static String row(Key<?> key) {
        String fallback = key.fallback().isEmpty() ? "" : "`" + key.fallback() + "`";
        // The head of the page says once that each key may be empty.
        String values = values(key).replaceFirst("[,;] or empty$", "");
        return "| `" + key.name() + "` | " + fallback + " | " + cell(values) + " | " + cell(key.description()) + " |\n";
    }

    /** Long lists of words are not repeated if they are the default. */
    private static String values(Key<?> key) {
        String expectation = key.syntax().expectation();
        return expectation.equals("some of " + key.fallback().replace(",", ", "))
                ? "one or more of the default values"
                : expectation;
    }

    private static String predecessorKeys() {
        return """

                ## Keys without effect

                These keys belong to rocketmq-mqtt. If one is set, the gateway prints the reason, or the key to use instead.

                These stop the start:
                %s

                These are ignored:
                %s
                """.formatted(predecessorNames(false), predecessorNames(true));
    }

    private static String predecessorNames(boolean areIgnored) {
        return PredecessorKeys.ALL.stream()
                .filter(key -> (key.support() == Key.Support.IGNORED) == areIgnored)
                .map(Key::name)
                .collect(Collectors.joining("`,\n`", "`", "`."));
    }

    private static String sample(Key<?> key) {
        String values = values(key);
        String comment = plain(key.description()) + (values.equals("any text") ? "" : " (" + values + ")");
        return wrap(comment) + "#" + key.name() + "=" + key.fallback() + "\n";
    }

    private static String plain(String markdown) {
        return markdown.replace("`", "");
    }

    private static String wrap(String comment) {
        StringBuilder text = new StringBuilder();
        StringBuilder line = new StringBuilder("#");
        for (String word : List.of(comment.split(" ", -1))) {
            if (line.length() + 1 + word.length() > LINE_WIDTH) {
                text.append(line).append('\n');
                line = new StringBuilder("#");
            }
            line.append(' ').append(word);
        }
        return text.append(line).append('\n').toString();
    }
}
