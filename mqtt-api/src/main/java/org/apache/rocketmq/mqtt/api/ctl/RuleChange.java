// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tells which users a change of the rules may concern. A rule is for all users, unless it begins with one exact name. */
final class RuleChange {

    private static final Pattern FOR_ONE_USER = Pattern.compile(
            "(?:allow|deny) \\w+ user=(?:(?<plain>[\\w.@:/%-]++)|\"(?<quoted>(?:[^\"\\\\*]|\\\\[\"\\\\])*+)\")(?: |$)");

    private final Rules before;
    private final Rules after;
    private final boolean concernsAll;

    /** @param byUser each with the number of the common rules before it, because the first rule that matches decides */
    private record Rules(List<String> common, Map<String, List<String>> byUser) {
        static Rules of(List<String> lines) {
            Rules rules = new Rules(new ArrayList<>(), new HashMap<>());
            for (String line : lines) {
                Matcher rule = FOR_ONE_USER.matcher(line);
                if (rule.lookingAt()) {
                    String name = Objects.requireNonNullElse(rule.group("plain"), rule.group("quoted"));
                    rules.byUser
                            .computeIfAbsent(name.replaceAll("\\\\(.)", "$1"), _ -> new ArrayList<>())
                            .add(rules.common.size() + " " + line);
                } else if (!line.isBlank() && !line.startsWith("#")) {
                    rules.common.add(line);
                }
            }
            return rules;
        }
    }

    RuleChange(List<String> linesBefore, List<String> linesAfter) {
        before = Rules.of(linesBefore);
        after = Rules.of(linesAfter);
        concernsAll = !before.common.equals(after.common);
    }

    boolean concerns(String user) {
        return concernsAll || !Objects.equals(before.byUser.get(user), after.byUser.get(user));
    }

    boolean hasRulesOnlyFor(String user) {
        return after.byUser.containsKey(user);
    }
}
