// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.access.FileLogins;

/**
 * A file of rules as operators see it, in the order of its lines.
 *
 * @param source the path of the file, or another name for the origin of the rules
 * @param rules each with its line as written
 * @param warnings about rules that are in use, but probably do not match what was meant
 */
public record RuleListing(String source, List<Line> rules, List<Line> warnings) {

    /** @param number of the line in the file, from 1 */
    public record Line(int number, String text) {}

    public RuleListing {
        rules = List.copyOf(rules);
        warnings = List.copyOf(warnings);
    }

    /** @throws IllegalArgumentException if a rule names the login of a tenant's user */
    public void refuse(FileLogins logins) {
        rules.forEach(rule -> logins.refuseInRule(source, rule.number(), rule.text()));
    }

    /** The warnings, each with the file and the line. */
    public List<String> warningTexts() {
        return warnings.stream()
                .map(warning -> source + ":" + warning.number() + ": " + warning.text())
                .toList();
    }
}
