// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.compare.Action.Option;
import org.apache.rocketmq.mqtt.common.compare.Action.Verb;

/** Makes one program from a seed. */
public final class ProgramGenerator {

    private static final List<String> FILTERS =
            List.of("one/#", "one/+", "one/a", "one/b", "one/a/#", "one/+/x", "one/a/x", "two/a", "+/a");

    /** Longer than the gateway delivers from memory before it reads the broker, and than it delays a commit. */
    private static final List<Integer> PAUSES = List.of(20, 300, 300, 1_100);

    private final SplittableRandom random;
    private final ProgramRules rules = new ProgramRules();
    private final List<Step> steps = new ArrayList<>();
    private final Set<String> online = new HashSet<>();
    private final Set<String> withholding = new HashSet<>();
    private final Map<String, List<Action>> subscribed = new HashMap<>();

    /** If all messages are acknowledged, a run needs no witness, so that some topics have no subscriber. */
    private final boolean confirmedOnly;

    /** Programs with few topics or one QoS have more messages whose order is defined. */
    private final List<String> topics;

    private final int usualQos;

    private ProgramGenerator(long seed) {
        random = new SplittableRandom(seed);
        confirmedOnly = chance(25);
        topics = Program.TOPICS.subList(0, random.nextInt(2, Program.TOPICS.size() + 1));
        usualQos = random.nextInt(3);
    }

    public static Program generate(long seed) {
        return new ProgramGenerator(seed).generate();
    }

    private Program generate() {
        List<String> clients = Stream.of("a", "b", "c", "d")
                .limit(random.nextInt(2, 5))
                .map(letter -> letter + (chance(50) ? "3" : "5"))
                .toList();
        int length = chance(15) ? random.nextInt(10, 30) : random.nextInt(4, 12);
        while (steps.size() < length) {
            String client = oneOf(clients);
            List<Action> actions = online.contains(client) && !chance(8) ? next(client) : connect(client);
            add(new Step(
                    client,
                    actions.stream().map(action -> forVersion(client, action)).toList()));
        }
        return Program.ofPossible(steps);
    }

    private void add(Step step) {
        if (rules.add(step) != null) {
            return;
        }
        steps.add(step);
        if (step.endsConnection() || step.has(Verb.STALL)) {
            online.remove(step.client());
        } else {
            online.add(step.client());
        }
        if (step.has(Verb.WITHHOLD)) {
            withholding.add(step.client());
        } else if (step.has(Verb.ACKNOWLEDGE)) {
            withholding.remove(step.client());
        }
        step.actions().stream()
                .filter(action -> action.verb() == Verb.SUBSCRIBE)
                .forEach(filtersOf(step.client())::add);
    }

    private List<Action> connect(String client) {
        List<Action> actions = new ArrayList<>();
        if (!confirmedOnly && chance(35)) {
            actions.add(message(Verb.WILL));
        }
        actions.add(Action.of(Verb.CONNECT)
                .with(Option.PERSISTENT, chance(75))
                .with(Option.RESUME, chance(80))
                .with(Option.ELSEWHERE, chance(50))
                .with(Option.ALIASES, chance(25))
                .with(Option.RECEIVE_MAXIMUM, chance(15) ? random.nextInt(1, 4) : 0));
        if (chance(filtersOf(client).isEmpty() ? 60 : 25)) {
            actions.add(subscribe(client));
        }
        if (chance(25)) {
            actions.addAll(burst(client));
        }
        return actions;
    }

    private List<Action> next(String client) {
        int choice = random.nextInt(100);
        if (choice < 30) {
            return List.of(message(Verb.PUBLISH));
        } else if (choice < 42) {
            return List.of(subscribe(client));
        } else if (choice < 45) {
            return List.of(unsubscribe(client));
        } else if (choice < 72) {
            return burst(client);
        } else if (choice < 81) {
            return List.of(
                    withholding.contains(client)
                            ? Action.of(Verb.ACKNOWLEDGE)
                            : Action.of(Verb.WITHHOLD).with(Option.PUBCOMP, chance(30)));
        } else if (choice < 83) {
            return List.of(Action.of(Verb.PAUSE).with(Option.MILLIS, oneOf(PAUSES)));
        } else if (choice < 86) {
            return List.of(Action.of(Verb.STALL));
        } else if (choice < 90) {
            return List.of(Action.of(Verb.RESET));
        }
        return withholding.contains(client) && chance(40)
                ? List.of(Action.of(Verb.ACKNOWLEDGE), end())
                : List.of(end());
    }

    private List<Action> burst(String client) {
        List<Action> actions = new ArrayList<>();
        int publishes = chance(40) ? 100 : 55;
        for (int left = random.nextInt(1, chance(15) ? 13 : 6); left > 0; left--) {
            actions.add(
                    chance(publishes) ? message(Verb.PUBLISH) : chance(70) ? subscribe(client) : unsubscribe(client));
        }
        if (!confirmedOnly && chance(15)) {
            actions.add(end());
        }
        return actions;
    }

    private Action end() {
        return chance(35)
                ? Action.of(Verb.CLOSE)
                : Action.of(Verb.DISCONNECT).with(Option.WITH_WILL, chance(20)).with(Option.END_SESSION, chance(10));
    }

    private Action message(Verb verb) {
        boolean retain = chance(25);
        boolean empty = verb == Verb.PUBLISH && chance(retain ? 15 : 1);
        int format = random.nextInt(10);
        return Action.of(verb, oneOf(topics))
                .with(Option.QOS, Math.max(qos(), confirmedOnly ? 1 : 0))
                .with(Option.RETAIN, retain)
                .with(Option.EMPTY, empty)
                .with(Option.LARGE, !empty && chance(2))
                .with(Option.TEXT, format == 0)
                .with(Option.BINARY, format == 1)
                .with(Option.REQUEST, chance(10))
                .with(Option.USER_PROPERTIES, chance(10))
                .with(Option.EXPIRY, chance(10));
    }

    private Action subscribe(String client) {
        if (!filtersOf(client).isEmpty() && chance(25)) {
            return oneOf(filtersOf(client)); // as most devices do after each CONNECT
        }
        return Action.of(Verb.SUBSCRIBE, chance(25) ? FILTERS.get(0) : oneOf(FILTERS))
                .with(Option.QOS, qos())
                .with(Option.JOINED, chance(30))
                .with(Option.NO_LOCAL, chance(20))
                .with(Option.RETAIN_AS_PUBLISHED, chance(20))
                .with(Option.RETAIN_HANDLING, chance(30) ? random.nextInt(1, 3) : 0)
                .with(Option.ID, chance(30) ? random.nextInt(1, 300) : 0);
    }

    private Action unsubscribe(String client) {
        boolean known = !filtersOf(client).isEmpty() && chance(80);
        return Action.of(Verb.UNSUBSCRIBE, known ? oneOf(filtersOf(client)).topic() : oneOf(FILTERS))
                .with(Option.JOINED, chance(30));
    }

    private static Action forVersion(String client, Action action) {
        Action fitting = action;
        for (Option option : action.options().keySet()) {
            fitting = option.needsMqtt5 && !Step.isMqtt5(client) ? fitting.with(option, 0) : fitting;
        }
        return fitting;
    }

    private List<Action> filtersOf(String client) {
        return subscribed.computeIfAbsent(client, name -> new ArrayList<>());
    }

    private int qos() {
        return chance(45) ? usualQos : random.nextInt(3);
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private <T> T oneOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
