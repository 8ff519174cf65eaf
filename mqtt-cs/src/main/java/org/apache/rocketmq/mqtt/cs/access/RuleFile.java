// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import org.apache.rocketmq.mqtt.common.file.EncodingException;
import org.apache.rocketmq.mqtt.common.file.FileText;
import org.apache.rocketmq.mqtt.common.internal.access.RuleText;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.apache.rocketmq.mqtt.cs.access.RuleListing.Line;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A valid text of rules: of a file, of the metadata or of a login. */
record RuleFile(RuleSet rules, RuleListing listing) {

    /** The source of the rules in the metadata. */
    static final String STORED = "stored rules";

    private static final Logger LOG = LoggerFactory.getLogger(RuleFile.class);
    private static final int MAX_FAULTS = 20;

    /** @throws IllegalArgumentException with at most {@value #MAX_FAULTS} faults, each with the file and the line */
    static RuleFile read(Path file, byte[] content) {
        try {
            return parse(file.toString(), FileText.of(content), true, RuleParser::withPlainKeywords);
        } catch (EncodingException e) {
            throw new IllegalArgumentException(file + ":" + e.line() + ": " + e.reason(), e);
        }
    }

    /** Stored rules always load, because only a running gateway can replace them. Faulty ones deny everything. */
    static RuleFile stored(Tenant tenant, String text) {
        try {
            return parse(STORED, text, false);
        } catch (IllegalArgumentException e) {
            LOG.error("tenant={} is denied everything: {}", tenant, LogText.of(String.valueOf(e.getMessage())));
            return parse(STORED, "deny both", false);
        }
    }

    /** A text that {@link #read} has accepted, as {@link RuleFileLog} has stored it. */
    static RuleFile logged(String text) {
        return parse("an earlier aclFile", text, false, RuleParser::withPlainKeywords);
    }

    /** @param isStrict whether a denial with {@link LiteralText} outside of quotes is a fault, not only a warning */
    static RuleFile parse(String source, String text, boolean isStrict) {
        // Only files allow other spellings: a gateway of 2.2.0 denies all if it cannot read stored rules.
        return parse(source, text, isStrict, UnaryOperator.identity());
    }

    private static RuleFile parse(String source, String text, boolean isStrict, UnaryOperator<List<String>> spelling) {
        List<Rule> rules = new ArrayList<>();
        List<Line> texts = new ArrayList<>();
        List<Line> warnings = new ArrayList<>();
        List<String> faults = new ArrayList<>();
        Iterator<String> lines = text.lines().iterator();
        for (int number = 1; lines.hasNext() && faults.size() < MAX_FAULTS; number++) {
            Line line = new Line(number, lines.next().strip());
            try {
                List<String> words = spelling.apply(LineTokenizer.of(line.text()));
                if (!words.isEmpty()) {
                    Rule rule = RuleParser.parse(number, words);
                    rules.add(rule);
                    texts.add(line);
                    warnings.addAll(literalText(line, words, isStrict && !rule.allows()));
                }
            } catch (IllegalArgumentException e) {
                refuseOtherSyntax(source, line);
                faults.add(source + ":" + number + ": " + e.getMessage());
            }
        }
        if (!faults.isEmpty()) {
            throw new IllegalArgumentException(String.join("; ", faults));
        }
        RuleSet set = new RuleSet(rules);
        RuleFile parsed = new RuleFile(set, new RuleListing(source, texts, warnings));
        return parsed.withShadows(set, Rule::line, "line ");
    }

    private static List<Line> literalText(Line line, List<String> words, boolean needsQuotes) {
        List<Line> warnings = new ArrayList<>();
        for (String word : words) {
            String warning = LiteralText.warningAbout(word);
            if (warning == null) {
                continue;
            }
            String value = word.substring(word.indexOf('=') + 1);
            if (needsQuotes && !isQuoted(word, line) && !isQuoted(value, line)) {
                throw new IllegalArgumentException(
                        warning + ", so the deny would miss; put it in \" if you mean this very text");
            }
            warnings.add(new Line(line.number(), warning));
        }
        return warnings;
    }

    /** The keyword of a word may have capital letters in the line. */
    private static boolean isQuoted(String text, Line line) {
        return line.text()
                .toLowerCase(Locale.ROOT)
                .contains(RuleText.quoted(text).toLowerCase(Locale.ROOT));
    }

    private static void refuseOtherSyntax(String source, Line line) {
        boolean isMosquitto = RuleText.isOfMosquitto(line.text());
        if (isMosquitto || RuleText.isOfEmqx(line.text())) {
            throw new IllegalArgumentException(
                    source + ":" + line.number() + ": the syntax of " + (isMosquitto ? "mosquitto" : "EMQX")
                            + " (expected: allow or deny; bin/mqttctl import --print rules FILE translates it)");
        }
    }

    /** @throws IllegalArgumentException if more rules have regular expressions, which are checked one by one */
    RuleFile withMostExpressions(int most) {
        if (rules.rules.stream().filter(rule -> !rule.expressions().isEmpty()).count() > most) {
            throw new IllegalArgumentException(
                    listing.source() + ": too many rules with a regular expression (expected: at most " + most + ")");
        }
        return this;
    }

    /** The same rules, with warnings about those that the earlier ones leave without effect. */
    RuleFile after(RuleFile earlier) {
        return withShadows(earlier.rules, rule -> Integer.MAX_VALUE, earlier.listing.source() + ":");
    }

    private RuleFile withShadows(RuleSet earlier, ToIntFunction<Rule> beforeLine, String where) {
        List<Line> warnings = new ArrayList<>(listing.warnings());
        for (Rule rule : rules.rules) {
            Shadow.over(rule, earlier, beforeLine.applyAsInt(rule)).forEach((action, first) -> {
                String part =
                        action == rule.actions() ? "" : " for " + action.name().toLowerCase(Locale.ROOT);
                String cause = where + first.line() + (first.allows() ? " allows" : " denies");
                warnings.add(new Line(
                        rule.line(),
                        "without effect" + part + ": " + cause + " this first (expected: this rule before it)"));
            });
        }
        warnings.sort(Comparator.comparingInt(Line::number));
        return new RuleFile(rules, new RuleListing(listing.source(), listing.rules(), warnings));
    }
}
