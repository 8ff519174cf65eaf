// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.compare.Action.Option;
import org.apache.rocketmq.mqtt.common.compare.Action.Verb;

/** Removes parts of a program as long as it shows the same kind of difference. Used once. */
final class Shrinker {

    /** A difference that depends on timing does not show in each run. */
    private static final int FRUITLESS_ROUNDS = 2;

    /**
     * What can be removed.
     *
     * @param what an {@link Option}, {@link #ACTION} or {@link #JOINT}
     */
    private record Part(int step, int action, Object what) {}

    private static final String ACTION = "action";

    /** Without it the action begins a new step, so it is not sent right behind the one before. */
    private static final String JOINT = "joint";

    private final String kind;
    private final Function<List<Program>, List<Outcome>> runner;
    private Outcome smallest;

    /** @param runner compares programs, and returns their outcomes in the same order */
    Shrinker(Outcome failed, Function<List<Program>, List<Outcome>> runner) {
        this.kind = failed.kind();
        this.runner = runner;
        this.smallest = failed;
    }

    Outcome shrink() {
        int fruitless = 0;
        while (fruitless < FRUITLESS_ROUNDS) {
            int before = size(smallest.program());
            remove(
                    ACTION::equals,
                    part -> smallest.program().steps().get(part.step()).client());
            remove(ACTION::equals, Part::step);
            remove(Option.class::isInstance, Part::what);
            remove(ACTION::equals, part -> part);
            remove(Option.class::isInstance, part -> part);
            remove(JOINT::equals, part -> part);
            fruitless = size(smallest.program()) < before ? 0 : fruitless + 1;
        }
        return smallest;
    }

    /** Tries to remove each group of parts alone, and then more and more of the successful groups together. */
    private void remove(Predicate<Object> what, Function<Part, Object> grouping) {
        Program program = smallest.program();
        List<Set<Part>> groups = new ArrayList<>(parts(program).stream()
                .filter(part -> what.test(part.what()))
                .collect(Collectors.groupingBy(grouping, LinkedHashMap::new, Collectors.toSet()))
                .values());
        Collections.reverse(groups); // later steps are needed less often
        List<Set<Part>> unions = new ArrayList<>();
        Set<Part> union = new HashSet<>();
        for (Set<Part> group : stillFailing(program, groups)) {
            union.addAll(group);
            unions.add(Set.copyOf(union));
        }
        if (unions.size() > 1) {
            stillFailing(program, unions.subList(1, unions.size()));
        }
    }

    private List<Set<Part>> stillFailing(Program program, List<Set<Part>> removals) {
        List<Outcome> outcomes = runner.apply(
                removals.stream().map(parts -> without(program, parts)).toList());
        List<Set<Part>> failing = new ArrayList<>();
        for (int i = 0; i < removals.size(); i++) {
            Outcome outcome = outcomes.get(i);
            if (outcome.shows(kind)) {
                failing.add(removals.get(i));
                smallest = size(outcome.program()) < size(smallest.program()) ? outcome : smallest;
            }
        }
        return failing;
    }

    private static int size(Program program) {
        return parts(program).size();
    }

    private static List<Part> parts(Program program) {
        List<Part> parts = new ArrayList<>();
        for (int step = 0; step < program.steps().size(); step++) {
            List<Action> actions = program.steps().get(step).actions();
            for (int action = 0; action < actions.size(); action++) {
                parts.add(new Part(step, action, ACTION));
                if (action > 0 && actions.get(action - 1).verb() != Verb.WILL) {
                    parts.add(new Part(step, action, JOINT));
                }
                for (Option option : new TreeSet<>(actions.get(action).options().keySet())) {
                    parts.add(new Part(step, action, option));
                }
            }
        }
        return parts;
    }

    private static Program without(Program program, Set<Part> parts) {
        List<Step> steps = new ArrayList<>();
        for (int step = 0; step < program.steps().size(); step++) {
            Step old = program.steps().get(step);
            List<Action> actions = new ArrayList<>();
            for (int index = 0; index < old.actions().size(); index++) {
                if (parts.contains(new Part(step, index, JOINT))) {
                    steps.add(new Step(old.client(), actions));
                    actions.clear();
                }
                Action action = old.actions().get(index);
                for (Option option : action.options().keySet()) {
                    action = parts.contains(new Part(step, index, option)) ? action.with(option, 0) : action;
                }
                if (!parts.contains(new Part(step, index, ACTION))) {
                    actions.add(action);
                }
            }
            steps.add(new Step(old.client(), actions));
        }
        return Program.ofPossible(steps);
    }
}
