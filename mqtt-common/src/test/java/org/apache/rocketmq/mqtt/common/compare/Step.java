// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.compare.Action.Verb;

/**
 * Actions that one client sends back to back, in one write. The next step begins when the server has answered them.
 *
 * @param client a name that ends with 3 for MQTT 3.1.1, or with 5 for MQTT 5.0
 */
record Step(String client, List<Action> actions) {

    Step {
        actions = List.copyOf(actions);
    }

    static Step of(String client, Action... actions) {
        return new Step(client, List.of(actions));
    }

    /** Reads what {@link #toString} writes. */
    static Step parse(String text) {
        String[] parts = text.strip().split(":", 2);
        if (parts.length < 2 || !parts[0].matches("[a-z][35]")) {
            throw new IllegalArgumentException(text.strip() + " (expected: a client such as a3 or b5, and a colon)");
        }
        return new Step(
                parts[0], Stream.of(parts[1].split(";", -1)).map(Action::parse).toList());
    }

    static boolean isMqtt5(String client) {
        return client.endsWith("5");
    }

    boolean has(Verb verb) {
        return actions.stream().anyMatch(action -> action.verb() == verb);
    }

    /** Whether the connection ends in this step, so that the client reads no answers. */
    boolean endsConnection() {
        return actions.stream().anyMatch(action -> action.verb().endsConnection());
    }

    /** Whether it publishes a message for which the client sees no acknowledgement. */
    boolean publishesUnconfirmed() {
        return actions.stream()
                .anyMatch(action -> action.verb() == Verb.PUBLISH && (action.qos() == 0 || endsConnection()));
    }

    @Override
    public String toString() {
        return client + ": " + actions.stream().map(Action::toString).collect(Collectors.joining("; "));
    }
}
