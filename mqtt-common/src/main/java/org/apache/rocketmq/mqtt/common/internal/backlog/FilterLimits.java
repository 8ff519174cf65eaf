// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.backlog;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.internal.topic.FilterComparison;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/** A limit by topic filter. The first rule that matches a topic decides. Rules match the local names of all tenants. */
public record FilterLimits(List<Rule> rules) {

    public static final FilterLimits NONE = new FilterLimits(List.of());

    private static final String EXEMPT = "none";
    private static final Pattern AGE = Pattern.compile("([0-9]{1,9})\\h*([smhd])");
    private static final Pattern COUNT = Pattern.compile("[0-9]{1,9}");
    private static final Duration LONGEST = Duration.ofDays(3_650);

    /** These would become a part of the filter, which then matched nothing. */
    private static final Pattern MISTAKES = Pattern.compile("[\\h\\v;\"'“”‘’，；：]|%[cu]|\\$\\{|:(?i:true|false|[01])$");

    /** @param limit 0 exempts the topics from the later rules */
    public record Rule(TopicFilter filter, long limit) {}

    public FilterLimits {
        rules = List.copyOf(rules);
    }

    /**
     * Reads rules such as {@code car/+/door:30s}. The limits are milliseconds.
     *
     * @throws IllegalArgumentException with the first fault
     */
    public static FilterLimits ofAges(List<String> texts) {
        return parse(texts, text -> {
            String value = valueOf(text);
            Matcher age = AGE.matcher(value);
            long millis = age.matches() ? Long.parseLong(age.group(1)) * unitMillis(age.group(2)) : 0;
            if (!value.equals(EXEMPT) && (millis == 0 || millis > LONGEST.toMillis())) {
                throw fault(text, "a filter, a colon, and a time from 1s to 3650d such as 30s, 10m or 2h, or none");
            }
            return new Rule(filterOf(text, beforeValue(text)), millis);
        });
    }

    /** Like {@link #ofAges}, for rules such as {@code car/#:100}. */
    public static FilterLimits ofCounts(List<String> texts) {
        return parse(texts, text -> {
            String value = valueOf(text);
            long count = COUNT.matcher(value).matches() ? Long.parseLong(value) : 0;
            if (!value.equals(EXEMPT) && count == 0) {
                throw fault(text, "a filter, a colon, and a number from 1 to 999999999, or none");
            }
            return new Rule(filterOf(text, beforeValue(text)), count);
        });
    }

    /** Like {@link #ofAges}, for filters without a value. Their limit is 1. */
    public static FilterLimits ofFilters(List<String> texts) {
        return parse(
                texts,
                text -> valueOf(text).equals(EXEMPT)
                        ? new Rule(filterOf(text, beforeValue(text)), 0)
                        : new Rule(filterOf(text, text), 1));
    }

    private static FilterLimits parse(List<String> texts, Function<String, Rule> reader) {
        List<Rule> rules = new ArrayList<>();
        for (String text : texts) {
            if (text.isEmpty()) {
                throw new IllegalArgumentException("an empty rule (expected: one comma between two rules)");
            }
            Rule rule = reader.apply(text);
            for (Rule earlier : rules) {
                if (FilterComparison.covers(earlier.filter, rule.filter)) {
                    throw new IllegalArgumentException(text + " never applies, because " + earlier.filter
                            + " matches its topics first (expected: each filter once, and the narrower one first)");
                }
            }
            rules.add(rule);
        }
        return new FilterLimits(rules);
    }

    private static String valueOf(String text) {
        int colon = text.lastIndexOf(':');
        return colon < 0 ? "" : text.substring(colon + 1).strip().toLowerCase(Locale.ROOT);
    }

    private static String beforeValue(String text) {
        return text.substring(0, text.lastIndexOf(':')).strip();
    }

    private static long unitMillis(String unit) {
        return switch (unit) {
            case "s" -> TimeUnit.SECONDS.toMillis(1);
            case "m" -> TimeUnit.MINUTES.toMillis(1);
            case "h" -> TimeUnit.HOURS.toMillis(1);
            default -> TimeUnit.DAYS.toMillis(1);
        };
    }

    private static TopicFilter filterOf(String text, String filter) {
        Matcher mistake = MISTAKES.matcher(filter);
        if (mistake.find()) {
            throw new IllegalArgumentException(text + " has \"" + mistake.group()
                    + "\" in its filter (expected: commas between the rules, no comment, and + for such a level)");
        }
        String fault = filter.contains(Tenant.MARK) ? Tenant.faultOfLocal(filter) : TopicFilter.fault(filter);
        if (fault != null) {
            throw new IllegalArgumentException(text + ": " + fault);
        }
        TopicFilter valid = new TopicFilter(filter);
        if (valid.isShared() || ReplayFilter.isOne(filter) || filter.startsWith("$delayed/")) {
            throw fault(text, "the filter for the topics of the messages, without " + valid.firstLevel());
        }
        return valid;
    }

    private static IllegalArgumentException fault(String text, String expected) {
        return new IllegalArgumentException(text + " (expected: " + expected + ")");
    }

    public boolean isEmpty() {
        return rules.isEmpty();
    }

    /** Null if the topic has no limit. Allocates no memory in the default tenant. */
    public @Nullable Rule find(TopicName qualified) {
        TopicName topic = rules.isEmpty() ? qualified : Tenant.local(qualified);
        for (int i = 0; i < rules.size(); i++) {
            Rule rule = rules.get(i);
            if (rule.filter.matches(topic)) {
                return rule.limit == 0 ? null : rule;
            }
        }
        return null;
    }

    /** The rules that may decide on topics of a filter; none unless each of its topics has a limit. */
    public List<Rule> ofAll(TopicFilter qualified) {
        TopicFilter topics = Tenant.local(qualified);
        List<Rule> deciding = new ArrayList<>();
        for (Rule rule : rules) {
            if (FilterComparison.overlap(rule.filter, topics)) {
                if (rule.limit == 0) {
                    break;
                }
                deciding.add(rule);
                if (FilterComparison.covers(rule.filter, topics)) {
                    return Collections.unmodifiableList(deciding);
                }
            }
        }
        return List.of();
    }

    /** False if no topic of a filter has a limit. */
    public boolean mayLimit(TopicFilter qualified) {
        TopicFilter topics = Tenant.local(qualified);
        for (Rule rule : rules) {
            if (rule.limit == 0
                    ? FilterComparison.covers(rule.filter, topics)
                    : FilterComparison.overlap(rule.filter, topics)) {
                return rule.limit != 0;
            }
        }
        return false;
    }
}
