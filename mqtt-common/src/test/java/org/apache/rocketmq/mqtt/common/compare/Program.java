// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Steps of several clients, for which the specification leaves a server no choice that depends on timing. */
public final class Program {

    /** Two first levels, which are two RocketMQ topics. */
    static final List<String> TOPICS = List.of("one/a", "one/b", "one/a/x", "one/b/x", "two/a");

    private final List<Step> steps;

    private Program(List<Step> steps) {
        this.steps = List.copyOf(steps);
    }

    /** Leaves out each step that is not possible after the steps before it. */
    static Program ofPossible(List<Step> proposed) {
        ProgramRules rules = new ProgramRules();
        return new Program(
                proposed.stream().filter(step -> rules.add(step) == null).toList());
    }

    /**
     * Reads what {@link #toString} writes.
     *
     * @throws IllegalArgumentException if the text is no possible program
     */
    public static Program parse(String text) {
        List<Step> steps = Stream.of(text.split("\\|", -1))
                .filter(step -> !step.isBlank())
                .map(Step::parse)
                .toList();
        ProgramRules rules = new ProgramRules();
        for (Step step : steps) {
            String fault = rules.add(step);
            if (fault != null) {
                throw new IllegalArgumentException(step + " (expected: " + fault + ")");
            }
        }
        return new Program(steps);
    }

    List<Step> steps() {
        return steps;
    }

    List<String> clients() {
        return steps.stream().map(Step::client).distinct().toList();
    }

    /** Changes the actions of each step, and leaves out steps that become impossible. */
    Program map(Function<Step, List<Action>> actions) {
        return ofPossible(steps.stream()
                .map(step -> new Step(step.client(), actions.apply(step)))
                .toList());
    }

    /** One numbered line for each step. The message "3.2" is the second action of line 3. */
    String listing() {
        return IntStream.range(0, steps.size())
                .mapToObj(i -> String.format(Locale.ROOT, "%3d  %s\n", i + 1, steps.get(i)))
                .collect(Collectors.joining());
    }

    @Override
    public String toString() {
        return steps.stream().map(Step::toString).collect(Collectors.joining(" | "));
    }
}
