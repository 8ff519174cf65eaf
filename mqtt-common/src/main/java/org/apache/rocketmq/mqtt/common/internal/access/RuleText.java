// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;

/**
 * Writes the words of access rules, for translations from other programs. What no rule can express is an
 * {@link IllegalArgumentException}.
 */
public final class RuleText {

    private static final Pattern PLAIN = Pattern.compile("(?!all$)[\\w.@:/%-]*(/[+#][\\w.@:/%-]*)*");
    private static final Pattern OF_MOSQUITTO = Pattern.compile("(user|topic|pattern)\\s");
    private static final Pattern OF_EMQX = Pattern.compile("%|\\{\\s*(allow|deny)\\b");
    private static final Pattern USER = Pattern.compile("[\\h\"](?i:user)=\"?([^\\h\"]+)");
    private static final int MAX_PLAIN = 200;

    private static final String ESCAPE = "\\\\[dDwWsS\\p{Punct}]";
    private static final String CHARACTER =
            "(?:[^\\\\^$|?*+()\\[\\]{}]|" + ESCAPE + "|\\[\\^?+(?:(?!&&)[^\\\\\\[\\]]|" + ESCAPE + ")++])";
    private static final String REPEATED = CHARACTER + "(?:(?:[?*+]|\\{\\d{1,3}(?:,\\d{0,3})?})\\??)?+";
    private static final String CHOICE = "(?!" + CHARACTER + "(?:[?*]|\\{0))(?:" + REPEATED + ")++";
    private static final String GROUP =
            "\\((?:\\?:)?" + CHOICE + "(?:\\|" + CHOICE + ")*+\\)(?:\\?|\\{\\d(?:,\\d)?})?+";
    /** These mean the same in Java and in EMQX. Each choice reads a character, so a limit of reads limits the work. */
    private static final Pattern EXPRESSION =
            Pattern.compile("(?:\\(\\?i\\))?(?:[$^|]|" + REPEATED + "|" + GROUP + ")++");

    private static final int MAX_EXPRESSION = 200;

    private RuleText() {}

    /** Returns a regular expression that rules support. */
    public static String expression(String text) {
        if (text.length() > MAX_EXPRESSION || !EXPRESSION.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "regular expression " + text
                            + " (expected: characters, classes, repetitions and simple groups; see docs/guides/authorization.md)");
        }
        return Pattern.compile(text).pattern();
    }

    /** The value of {@code user=} in a line of rules. */
    public static Optional<String> userIn(String line) {
        Matcher user = USER.matcher(line);
        return !line.strip().startsWith("#") && user.find() ? Optional.of(user.group(1)) : Optional.empty();
    }

    public static boolean isOfMosquitto(String line) {
        return OF_MOSQUITTO.matcher(line).lookingAt();
    }

    public static boolean isOfEmqx(String line) {
        return OF_EMQX.matcher(line).lookingAt();
    }

    public static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    /** A condition, with a blank before it. */
    public static String condition(String key, String value) {
        if (value.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(key + " with a control character (expected: none)");
        }
        boolean isPlain = !value.isEmpty()
                && value.length() < MAX_PLAIN
                && PLAIN.matcher(value).matches();
        return " " + key + "=" + (isPlain ? value : quoted(value));
    }

    /** Returns a name that matches only itself. */
    public static String exactName(String name) {
        if (name.isEmpty() || name.contains("*")) {
            throw new IllegalArgumentException(quoted(name) + " (expected: a name without *)");
        }
        return name;
    }

    /** Escapes the signs that would begin a placeholder. */
    public static String literal(String topic) {
        return topic.replace("%", "%%").replace("${", "%${");
    }

    /** Whether a rule for this topic can apply: mosquitto's ACL file, EMQX and the gateway check a filter without its group. */
    public static boolean isEffective(boolean allows, String topic) {
        boolean isShared = new TopicFilter(topic).isShared();
        if (isShared && !allows) {
            throw new IllegalArgumentException(
                    topic + " (expected: the filter without its group; deny join names groups)");
        }
        return !isShared;
    }

    /** The rules of a user who may publish and subscribe to everything, also to the events of clients. */
    public static List<String> superuser(String conditions) {
        return List.of("allow subscribe" + conditions + " topic=$SYS/#", "allow both" + conditions);
    }
}
