// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.directory;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;

/**
 * Topic names that look alike, and share a limit. No single name shows whether it is an application or a device, but
 * serial numbers and random IDs come in large families. They use up the limit of their family, and not that of other names. Each namespace has its own families.
 *
 * @param key stored in the metadata
 */
record NameFamily(String key, int limit) {

    /** Limit of the names without digits that have one length, unless that of a series is higher. */
    static final int MAX_WORDS = 100;
    /** Limit of the default tenant's topics with digits in their names, and of those without. Deleted topics do not count. */
    static final int MAX_CREATED = 1_000;
    /** The same for each other tenant. */
    static final int MAX_OF_TENANT = 100;

    static final int MAX_OF_ALL_TENANTS = 10_000;

    /** The text before the first digit, without letters that may belong to a hexadecimal number. */
    private static final Pattern STEM = Pattern.compile("(\\D*?)[a-fA-F]*\\d");

    /** The families of a name, the narrowest first. Random IDs have no common stem, but they have one length. */
    static List<NameFamily> of(String topic, int maxNumbered) {
        String name = Namespaces.local(topic);
        String form = name.length() + (name.chars().anyMatch(Character::isUpperCase) ? "A" : "a");
        Matcher stem = STEM.matcher(name);
        if (!stem.lookingAt()) {
            return List.of(new NameFamily(Namespaces.beside(topic, "word/" + form), Math.max(MAX_WORDS, maxNumbered)));
        }
        return List.of(
                new NameFamily(
                        Namespaces.beside(topic, "series/" + (stem.group(1).isEmpty() ? form : stem.group(1))),
                        maxNumbered),
                new NameFamily(Namespaces.beside(topic, "numbered/" + form), 2 * maxNumbered));
    }

    /** The families that limit the number of existing topics. The default tenant shares none with the others. */
    static List<NameFamily> totalsOf(String topic) {
        String kind = Namespaces.local(topic).chars().anyMatch(Character::isDigit) ? "numbered" : "words";
        return Namespaces.isOfTenant(topic)
                ? List.of(
                        new NameFamily(Namespaces.beside(topic, kind), MAX_OF_TENANT),
                        new NameFamily("tenants", MAX_OF_ALL_TENANTS))
                : List.of(new NameFamily(kind, MAX_CREATED));
    }
}
