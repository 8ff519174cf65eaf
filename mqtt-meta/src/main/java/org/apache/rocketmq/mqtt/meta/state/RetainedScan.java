// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.Arrays;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;

/**
 * Finds the retained topics that match a wildcard filter, in byte order. For each topic that does not match, calculates
 * the next topic that could match, so that subtrees without matches are not read.
 *
 * <p>Byte order differs from the order of levels: {@code a-b/c} is between {@code a} and {@code a/c}. But all topics
 * with the prefix {@code a/} are adjacent.
 */
final class RetainedScan {

    /** The topic matches. */
    static final byte[] MATCH = {1};

    /** The topic does not match, but the next one may. */
    static final byte[] STEP = {2};

    /** Neither this topic nor any later one matches. */
    static final byte[] END = {3};

    /** The first key after all topics that start with {@code $}. */
    private static final byte[] AFTER_RESERVED = {'$' + 1};

    private final byte[][] levels;
    private final int firstWildcard;
    private final boolean startsWithWildcard;

    RetainedScan(TopicFilter filter) {
        String[] parts = filter.value().split("/", -1);
        levels = new byte[parts.length][];
        int literal = parts.length;
        for (int i = parts.length - 1; i >= 0; i--) {
            levels[i] = Keys.of(parts[i]);
            literal = is(i, '+') || is(i, '#') ? i : literal;
        }
        firstWildcard = literal;
        startsWithWildcard = filter.startsWithWildcard();
    }

    /** @return {@link #MATCH}, {@link #STEP} or {@link #END}, or the next key that could match */
    byte[] next(byte[] topic) {
        if (startsWithWildcard && topic[0] == '$') {
            return AFTER_RESERVED; // [MQTT-4.7.2-1]
        }
        int from = 0;
        for (int level = 0; ; level++) {
            if (is(level, '#')) {
                return MATCH;
            }
            int to = end(topic, from);
            boolean isTopicEnd = to == topic.length;
            boolean isFilterEnd = level == levels.length - 1;
            boolean mayEndHere = isFilterEnd || is(level + 1, '#');
            if (is(level, '+')) {
                if (isTopicEnd) {
                    return mayEndHere ? MATCH : STEP;
                }
                if (isFilterEnd) {
                    return afterSubtree(topic, to + 1);
                }
            } else {
                boolean isEqual = Arrays.equals(topic, from, to, levels[level], 0, levels[level].length);
                if (isEqual && isTopicEnd && mayEndHere) {
                    return MATCH;
                }
                if (!isEqual || isTopicEnd || isFilterEnd) {
                    return afterMismatch(topic, from, level, mayEndHere);
                }
            }
            from = to + 1;
        }
    }

    /** The next possible match after a literal level that differs. */
    private byte[] afterMismatch(byte[] topic, int from, int level, boolean mayEndHere) {
        byte[] exact = Keys.join(Arrays.copyOf(topic, from), levels[level]);
        if (mayEndHere && Arrays.compareUnsigned(exact, topic) > 0) {
            return exact;
        }
        if (level < levels.length - 1) {
            byte[] below = Keys.join(exact, new byte[] {'/'});
            if (Arrays.compareUnsigned(below, topic) > 0) {
                return below;
            }
        }
        return level <= firstWildcard ? END : afterSubtree(topic, from);
    }

    /** The first key after all topics with the same prefix up to a slash. */
    private static byte[] afterSubtree(byte[] topic, int afterSlash) {
        byte[] key = Arrays.copyOf(topic, afterSlash);
        key[afterSlash - 1] = '/' + 1;
        return key;
    }

    private boolean is(int level, char wildcard) {
        return levels[level].length == 1 && levels[level][0] == wildcard;
    }

    private static int end(byte[] topic, int from) {
        int at = from;
        while (at < topic.length && topic[at] != '/') {
            at++;
        }
        return at;
    }
}
