// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.check;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.launcher.config.Settings;

/**
 * The steps of an upgrade for imported rules, and for the rules of logins. In the rules of EMQX, a {@code deny} with a
 * leading wildcard also covers topics with {@code $}.
 */
final class EmqxRuleSteps {

    private static final Pattern IMPORTED = Pattern.compile("(?ms)^# begin: rules of ([^\\n]+)$(.*?)^# end: ");
    private static final Pattern WILDCARD_DENIAL = Pattern.compile("(?m)^deny .* topic=\"[#+]");

    private EmqxRuleSteps() {}

    static List<String> of(Settings settings, String storedRules) {
        List<String> steps = new ArrayList<>();
        IMPORTED.matcher(storedRules)
                .results()
                .filter(section -> WILDCARD_DENIAL.matcher(section.group(2)).find())
                .map(section -> section.group(1))
                .distinct()
                .forEach(file -> steps.add("the rules imported from " + file
                        + " have a deny that misses the topics which begin with $. If they come from EMQX, import them"
                        + " again after the upgrade"));
        if (settings.effective().entries().stream()
                .anyMatch(entry -> entry.key().equals("loginRulesField")
                        && !List.of("", "none").contains(entry.value()))) {
            steps.add(
                    "in the rules of a login in the form of EMQX, a deny of # now covers the topics that begin with $."
                            + " If clients need such a topic, allow it before that deny");
            steps.add("a login that allows a topic is now denied the rest, also where the gateway has no rules."
                    + " If its clients need other topics, store the rule allow both");
        }
        return steps;
    }
}
