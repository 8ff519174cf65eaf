// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.text.NumberFormat;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Json;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.jspecify.annotations.Nullable;

/** The texts of the web console, so that the API, the console and the command line use the same words. Immutable. */
public final class Texts {

    private static final String FOLDER = "/org/apache/rocketmq/mqtt/api/console/texts/";
    private static final List<String> LANGUAGES = List.of("en", "zh-CN");
    private static final Pattern VALUE = Pattern.compile("\\{(\\w+)\\}");

    private final Map<String, Language> read = new ConcurrentHashMap<>();
    private final InstantSource clock;

    public Texts(InstantSource clock) {
        this.clock = clock;
    }

    /** The language that a request names; English by default. */
    Language of(Request request) {
        String name = request.query("language", LANGUAGES.get(0));
        if (!LANGUAGES.contains(name)) {
            throw ApiException.invalidText("language", name, String.join(" or ", LANGUAGES));
        }
        return read.computeIfAbsent(name, this::load);
    }

    private Language load(String name) {
        try (InputStream in = Objects.requireNonNull(Texts.class.getResourceAsStream(FOLDER + name + ".json"))) {
            return new Language(Json.read(in.readAllBytes(), JsonObject.class), clock);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    record Language(JsonObject catalog, InstantSource clock) {

        String text(String key) {
            return text(key, Map.of());
        }

        /** Where a text has two forms, as in <code>{n} client|{n} clients</code>, the value {@code n} chooses one. */
        String text(String key, Map<String, ?> values) {
            String[] forms = Objects.requireNonNull(find(key), key).split("\\|", -1);
            boolean isOne = values.get("n") instanceof Number n && n.doubleValue() == 1;
            return VALUE.matcher(forms[isOne ? 0 : forms.length - 1])
                    .replaceAll(name -> Matcher.quoteReplacement(shown(values.get(name.group(1)))));
        }

        /** A text about a number of messages, which says if that is a bound. */
        String counted(String key, Map<String, ?> values, @Nullable String bound) {
            String note = bound == null ? null : find("boundNote." + bound);
            return text(key, values) + (note == null ? "" : " " + note);
        }

        private static String shown(@Nullable Object value) {
            return value instanceof Number number
                    ? NumberFormat.getInstance(Locale.ROOT).format(number)
                    : PlainText.of(String.valueOf(value), '\uFFFD');
        }

        @Nullable
        String find(String key) {
            // Backticks only tell the console what to show in code type.
            return catalog.has(key) ? catalog.get(key).getAsString().replace("`", "") : null;
        }

        /** The word for a value of the API. A newer gateway may send values that have no text yet. */
        String word(String group, String value) {
            return Objects.requireNonNullElse(find(group + "." + value), value);
        }

        /** The time since a moment, in its largest unit. */
        String since(Instant moment) {
            Duration time = Duration.between(moment, clock.instant());
            if (time.toDays() > 0) {
                return text("duration.days", Map.of("n", time.toDays()));
            } else if (time.toHours() > 0) {
                return text("duration.hours", Map.of("n", time.toHours()));
            }
            return time.toMinutes() > 0
                    ? text("duration.minutes", Map.of("n", time.toMinutes()))
                    : text("duration.seconds", Map.of("n", Math.max(0, time.toSeconds())));
        }
    }
}
