// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds characters that are in a value by mistake: quotes around it, a comment after it, and invisible blanks. */
final class Spelling {

    private static final String OPENING = "\"'\u201C\u201D\u201E\u2018\u2019\u201A";
    private static final String CLOSING = "\"'\u201C\u201D\u2018\u2019";
    private static final Pattern COMMENT = Pattern.compile("(^|\\s)#.*");
    private static final Pattern QUOTED = Pattern.compile("[" + OPENING + "](.*?)[" + CLOSING + "](\\s+#.*)?");
    private static final Pattern DROPPED_BACKSLASH =
            Pattern.compile("(?<!\\\\)(\\\\\\\\)*\\\\[^\\\\\\p{L}\\p{N}\\s:=#!\"'].*");

    private static final Pattern INVISIBLE_IN_WORD =
            Pattern.compile("[^\\s\\p{Z},;][\\p{Z}\\u200B\\u2060\\uFEFF&&[^ ]]+[^\\s\\p{Z},;]");

    private Spelling() {}

    /** The value without these characters. Only for keys that never allow them. */
    static String plain(String value) {
        StringBuilder seen = new StringBuilder();
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (!Blanks.isInvisible(c)) {
                seen.append(c);
            } else if (Character.isSpaceChar(c)) {
                seen.append(' ');
            }
        }
        Matcher quoted = QUOTED.matcher(seen.toString().strip());
        return (quoted.matches() ? quoted.group(1) : COMMENT.matcher(seen).replaceFirst("")).strip();
    }

    /** Whether a value has quotes around it or a comment after it, as typed and without a backslash before them. */
    static boolean isDecorated(String typed) {
        return isQuoted(typed) || COMMENT.matcher(typed).find();
    }

    /** Whether the value is empty, with or without quotes. */
    static boolean isEmpty(String value) {
        return value.isEmpty() || (value.length() == 2 && isQuoted(value));
    }

    /**
     * Lists the parts of a free text that may be in it by mistake.
     *
     * @param typed the text before its escapes are replaced: a character after a backslash is there on purpose
     */
    static List<String> doubts(String typed) {
        List<String> doubts = new ArrayList<>();
        if (isQuoted(typed)) {
            doubts.add("the quotes are part of the value (expected: no quotes, or \\\" if they are meant)");
        }
        if (COMMENT.matcher(typed).find()) {
            doubts.add(
                    "what follows # is part of the value (expected: a comment on a line of its own, or \\# if it is meant)");
        }
        if (DROPPED_BACKSLASH.matcher(typed).find()) {
            doubts.add("a single backslash is dropped (expected: \\\\ for a backslash)");
        }
        if (INVISIBLE_IN_WORD.matcher(typed).find()) {
            doubts.add(
                    "a no-break space or another invisible character is part of the value (expected: ordinary blanks)");
        }
        return doubts;
    }

    static boolean isQuoted(String text) {
        return text.length() >= 2
                && OPENING.indexOf(text.charAt(0)) >= 0
                && CLOSING.indexOf(text.charAt(text.length() - 1)) >= 0;
    }
}
