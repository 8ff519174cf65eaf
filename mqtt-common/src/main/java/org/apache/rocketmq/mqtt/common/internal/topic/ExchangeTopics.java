// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.topic;

import org.apache.rocketmq.mqtt.common.internal.codec.PercentEscapes;

/**
 * The topics of AMQP's exchanges. {@code amq.topic} has those of devices, and each other exchange has
 * {@code $amqp/EXCHANGE/LEVELS}. The <i>levels</i> of a key are its escaped words, joined by slashes. Those of a
 * <i>pattern</i> may also be {@code +} and {@code #}, in any place.
 */
public final class ExchangeTopics {
    public static final String OF_DEVICES = "amq.topic";
    public static final String ROOT = "$amqp/";

    private static final String DEFAULT_LEVEL = "amq.default";
    private static final String SPECIAL_IN_TOPICS = "/+#";

    /** The topic of the empty key in {@code amq.topic}. */
    private static final String OF_EMPTY_KEY = "%";

    private ExchangeTopics() {}

    /** Whether a topic or filter belongs to {@code amq.topic}. */
    public static boolean isOfDevices(String topic) {
        return !topic.startsWith(ROOT);
    }

    /** The exchange of a topic or filter; empty for the default exchange. */
    public static String exchangeOf(String topic) {
        if (isOfDevices(topic)) {
            return OF_DEVICES;
        }
        int end = topic.indexOf('/', ROOT.length());
        String level = topic.substring(ROOT.length(), end < 0 ? topic.length() : end);
        return level.equals(DEFAULT_LEVEL) ? "" : PercentEscapes.unescape(level);
    }

    /** The levels after the exchange, in a topic or filter that is not {@linkplain #isOfDevices of devices}. */
    public static String levelsIn(String topic) {
        int slash = topic.indexOf('/', ROOT.length());
        return slash < 0 ? "" : topic.substring(slash + 1);
    }

    /** An empty key has no words, and so no level: {@code #} matches it, and {@code *} does not. */
    public static String levelsOf(String key) {
        return PercentEscapes.escape(key, SPECIAL_IN_TOPICS).replace('.', '/');
    }

    /** The topic or filter with these levels in an exchange. Devices see slashes and percent signs unescaped. */
    public static String below(String exchange, String levels) {
        if (exchange.equals(OF_DEVICES)) {
            return levels.isEmpty() ? OF_EMPTY_KEY : levels.replace("%2F", "/").replace("%25", "%");
        }
        String level = switch (exchange) {
            case "" -> DEFAULT_LEVEL;
            case DEFAULT_LEVEL -> "amq%2Edefault";
            case "p2p" -> "p%32p"; // otherwise the key would address a client
            default -> PercentEscapes.escape(exchange, SPECIAL_IN_TOPICS);
        };
        return levels.isEmpty() ? ROOT + level : ROOT + level + '/' + levels;
    }

    /** Whether a pattern matches the levels of a key. Takes at most the product of their lengths. */
    public static boolean matches(String pattern, String levels) {
        int p = pattern.isEmpty() ? 1 : 0;
        int k = levels.isEmpty() ? 1 : 0;
        int afterHash = -1;
        int takenByHash = 0;
        while (k <= levels.length()) {
            int patternEnd = p <= pattern.length() ? endOfLevel(pattern, p) : -1;
            int keyEnd = endOfLevel(levels, k);
            if (pattern.startsWith("#", p)) {
                p = patternEnd + 1;
                afterHash = p;
                takenByHash = k;
            } else if (pattern.startsWith("+", p)
                    || (patternEnd - p == keyEnd - k && pattern.regionMatches(p, levels, k, keyEnd - k))) {
                p = patternEnd + 1;
                k = keyEnd + 1;
            } else if (afterHash < 0) {
                return false;
            } else { // the last # takes one more level
                takenByHash = endOfLevel(levels, takenByHash) + 1;
                k = takenByHash;
                p = afterHash;
            }
        }
        while (pattern.startsWith("#", p)) {
            p += 2;
        }
        return p > pattern.length();
    }

    private static int endOfLevel(String text, int from) {
        int slash = text.indexOf('/', from);
        return slash < 0 ? text.length() : slash;
    }
}
