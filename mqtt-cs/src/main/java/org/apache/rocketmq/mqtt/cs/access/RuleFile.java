// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.file.EncodingException;
import org.apache.rocketmq.mqtt.common.file.FileText;
import org.apache.rocketmq.mqtt.cs.access.RuleListing.Line;

/** The contents of a valid file of rules. */
record RuleFile(RuleSet rules, RuleListing listing) {

    private static final int MAX_FAULTS = 20;

    /** @throws IllegalArgumentException with at most {@value #MAX_FAULTS} faults, each with the file and the line */
    static RuleFile read(Path file, byte[] content) {
        List<Rule> rules = new ArrayList<>();
        List<Line> texts = new ArrayList<>();
        List<Line> warnings = new ArrayList<>();
        List<String> faults = new ArrayList<>();
        int number = 0;
        for (String line : lines(file, content)) {
            number++;
            try {
                List<String> words = LineTokenizer.of(line);
                if (!words.isEmpty()) {
                    rules.add(RuleParser.parse(number, words));
                    texts.add(new Line(number, line.strip()));
                }
                for (String word : words) {
                    String warning = LiteralText.warningAbout(word);
                    if (warning != null) {
                        warnings.add(new Line(number, warning));
                    }
                }
            } catch (IllegalArgumentException e) {
                faults.add(file + ":" + number + ": " + e.getMessage());
                if (faults.size() == MAX_FAULTS) {
                    break;
                }
            }
        }
        if (!faults.isEmpty()) {
            throw new IllegalArgumentException(String.join("; ", faults));
        }
        return new RuleFile(new RuleSet(rules), new RuleListing(file, texts, warnings));
    }

    private static List<String> lines(Path file, byte[] content) {
        try {
            return FileText.of(content).lines().toList();
        } catch (EncodingException e) {
            throw new IllegalArgumentException(file + ":" + e.line() + ": " + e.reason(), e);
        }
    }
}
