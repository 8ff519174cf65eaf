// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.compare.Action.Option;
import org.apache.rocketmq.mqtt.common.compare.Action.Verb;
import org.jspecify.annotations.Nullable;

/** Decides which step may follow the steps so far. Owns what the clients of one program have done. */
final class ProgramRules {

    private final Set<String> connected = new HashSet<>();
    private final Set<String> stalled = new HashSet<>();
    private final Map<String, List<Action>> history = new HashMap<>();
    private final Set<String> emptied = new HashSet<>();

    /** @return null if the step was added; otherwise what is expected of it */
    @Nullable
    String add(Step step) {
        List<Action> all = new ArrayList<>(history.getOrDefault(step.client(), List.of()));
        all.addAll(step.actions());
        String fault = formFault(step);
        fault = fault != null ? fault : stateFault(step);
        fault = fault != null ? fault : withholdingFault(step.client(), all);
        if (fault != null) {
            return fault;
        }
        history.put(step.client(), all);
        emptied.addAll(emptiedBy(step));
        if (step.endsConnection()) {
            connected.remove(step.client());
        } else {
            connected.add(step.client());
        }
        if (step.has(Verb.STALL)) {
            stalled.add(step.client());
        } else {
            stalled.remove(step.client());
        }
        return null;
    }

    private static @Nullable String formFault(Step step) {
        List<Action> actions = step.actions();
        Set<String> filtersOfPacket = new HashSet<>();
        for (int i = 0; i < actions.size(); i++) {
            Action action = actions.get(i);
            boolean inPlace = switch (action.verb()) {
                case WILL -> i == 0 && step.has(Verb.CONNECT);
                case CONNECT -> i == (step.has(Verb.WILL) ? 1 : 0);
                case DISCONNECT, CLOSE -> i == actions.size() - 1;
                case RESET, STALL, PAUSE, WITHHOLD -> actions.size() == 1;
                case SUBSCRIBE, UNSUBSCRIBE, PUBLISH, ACKNOWLEDGE -> true;
            };
            if (!inPlace) {
                return "another place for " + action;
            }
            if (!Step.isMqtt5(step.client())
                    && action.options().keySet().stream().anyMatch(o -> o.needsMqtt5)) {
                return "a client of MQTT 5.0";
            }
            if ((action.verb() == Verb.PUBLISH || action.verb() == Verb.WILL)
                    && !Program.TOPICS.contains(action.topic())) {
                return "one of the topics " + Program.TOPICS;
            }
            if (!action.has(Option.JOINED) || i == 0 || actions.get(i - 1).verb() != action.verb()) {
                filtersOfPacket.clear();
            }
            if (!filtersOfPacket.add(action.topic())) {
                return "different filters in one packet";
            }
        }
        return actions.isEmpty() ? "an action" : null;
    }

    private @Nullable String stateFault(Step step) {
        if (!step.has(Verb.CONNECT) && !connected.contains(step.client())) {
            return "connect";
        }
        if (stalled.contains(step.client()) && !step.has(Verb.CONNECT) && !step.has(Verb.RESET)) {
            return "connect or reset after stall";
        }
        Set<String> topics = new HashSet<>(emptied);
        // only its topic tells which message an empty one is
        return emptiedBy(step).stream().allMatch(topics::add) ? null : "one empty message for each topic";
    }

    private static List<String> emptiedBy(Step step) {
        return step.actions().stream()
                .filter(action -> action.has(Option.EMPTY))
                .map(Action::topic)
                .toList();
    }

    private static @Nullable String withholdingFault(String client, List<Action> all) {
        if (all.stream().noneMatch(action -> action.verb() == Verb.WITHHOLD)) {
            return null;
        }
        if (all.stream().anyMatch(action -> action.has(Option.RECEIVE_MAXIMUM))) {
            return "no receive-maximum with withhold"; // a server may choose which messages fill the window
        }
        if (Step.isMqtt5(client)) {
            return null;
        }
        // mosquitto's lower QoS (KnownDifference.OVERLAP_QOS) would change what it sends again
        for (String topic : Program.TOPICS) {
            Stream<Action> filters =
                    all.stream().filter(action -> action.verb() == Verb.SUBSCRIBE && action.matches(topic));
            List<Action> matching = filters.toList();
            if (matching.stream().map(Action::topic).distinct().count() > 1
                    && matching.stream().map(Action::qos).distinct().count() > 1) {
                return "one QoS for overlapping filters of a client of MQTT 3.1.1 that withholds";
            }
        }
        return null;
    }
}
