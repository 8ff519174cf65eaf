// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.directory;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Topic names that look alike, and share a limit. No single name shows whether it is an application or a device, but
 * serial numbers and random IDs come in large groups. They use up the limit of their group, and not that of other names.
 *
 * @param key stored in the metadata
 */
record NameGroup(String key, int limit) {

    /** Limit of the names without digits that have one length, unless that of a series is higher. */
    static final int MAX_WORDS = 100;

    /** The text before the first digit, without letters that may belong to a hexadecimal number. */
    private static final Pattern STEM = Pattern.compile("(\\D*?)[a-fA-F]*\\d");

    /** The groups of a name, the narrowest first. Random IDs have no common stem, but they have one length. */
    static List<NameGroup> of(String name, int maxNumbered) {
        String form = name.length() + (name.chars().anyMatch(Character::isUpperCase) ? "A" : "a");
        Matcher stem = STEM.matcher(name);
        if (!stem.lookingAt()) {
            return List.of(new NameGroup("word/" + form, Math.max(MAX_WORDS, maxNumbered)));
        }
        return List.of(
                new NameGroup("series/" + (stem.group(1).isEmpty() ? form : stem.group(1)), maxNumbered),
                new NameGroup("numbered/" + form, 2 * maxNumbered));
    }

    static boolean isNumbered(String name) {
        return name.chars().anyMatch(Character::isDigit);
    }
}
