// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.Gson;
import com.google.gson.reflect.TypeToken;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConsoleTextsTest {

    private static final Path FILES = Path.of("src/main/resources/org/apache/rocketmq/mqtt/api/console");
    private static final Pattern VALUE = Pattern.compile("\\{(\\w+)\\}");
    private static final Pattern PAGE = Pattern.compile("(docs/[a-z]+/[a-z0-9-]+\\.md)(?:#([\\w-]+))?");
    private static final Pattern KEY = Pattern.compile("\\b(?:t|rich)\\(\\s*'([^']+)'");

    @Test
    void languagesHaveTheSameKeysAndValues() throws IOException {
        assertEquals(values("en"), values("zh-CN"));
    }

    @Test
    void usedTextsExist() throws IOException {
        Set<String> used = new TreeSet<>();
        try (Stream<Path> files = Files.walk(FILES)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".js")).toList()) {
                KEY.matcher(Files.readString(file)).results().forEach(key -> used.add(key.group(1)));
            }
        }
        used.removeAll(texts("en").keySet());
        assertEquals(Set.of(), used);
    }

    @Test
    void linksToTheManualLeadToAHeading() throws IOException {
        Set<String> broken = new TreeSet<>();
        try (Stream<Path> files = Files.walk(FILES)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                for (MatchResult link :
                        PAGE.matcher(Files.readString(file)).results().toList()) {
                    Path page = Path.of("..", link.group(1));
                    if (!Files.exists(page)
                            || (link.group(2) != null && !anchors(page).contains(link.group(2)))) {
                        broken.add(link.group());
                    }
                }
            }
        }
        assertEquals(Set.of(), broken);
    }

    private static Set<String> anchors(Path page) throws IOException {
        return Files.readAllLines(page).stream()
                .filter(line -> line.startsWith("#"))
                .map(line -> line.toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\w -]", "")
                        .strip()
                        .replace(' ', '-'))
                .collect(Collectors.toSet());
    }

    /** The names of the values in each text. */
    private static Map<String, Set<String>> values(String language) throws IOException {
        Map<String, Set<String>> values = new TreeMap<>();
        texts(language).forEach((key, text) -> values.put(key, names(text)));
        return values;
    }

    private static Set<String> names(String text) {
        return VALUE.matcher(text)
                .results()
                .map((MatchResult each) -> each.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Map<String, String> texts(String language) throws IOException {
        try (InputStream in =
                Objects.requireNonNull(Api.class.getResourceAsStream("console/texts/" + language + ".json"))) {
            return new Gson()
                    .fromJson(new String(in.readAllBytes(), UTF_8), new TypeToken<HashMap<String, String>>() {});
        }
    }
}
