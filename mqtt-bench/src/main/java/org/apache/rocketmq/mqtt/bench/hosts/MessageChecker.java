// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import static org.apache.rocketmq.mqtt.bench.hosts.History.NEVER;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.bench.hosts.History.Message;
import org.apache.rocketmq.mqtt.bench.hosts.Verdict.Promise;

/** Judges the messages of a history by the guarantees that hold at all nodes, however long the messages took. */
final class MessageChecker {

    /** All its messages have one topic and one QoS. */
    private record Flow(int source, int target) {}

    private MessageChecker() {}

    static void check(History history, Verdict verdict) {
        List<Message> all = history.messages();
        verdict.findAll(
                Promise.MESSAGES,
                those(all, message -> message.acknowledged() != NEVER && message.arrived() == NEVER),
                "were acknowledged and did not arrive");
        verdict.findAll(
                Promise.MESSAGES, those(all, message -> message.acknowledged() == NEVER), "were not acknowledged");
        verdict.findAll(Promise.MESSAGES, overtaking(all), "arrived before an earlier one of their publisher");
        List<Message> repeated = those(all, message -> message.arrivals().size() > 1);
        verdict.findAll(Promise.MESSAGES, those(repeated, message -> message.qos() == 2), "arrived twice at QoS 2");
        verdict.findAll(Promise.MESSAGES, history.violations(), "times MQTT was broken");
        if (all.stream().noneMatch(message -> message.source() == History.SERVICE)) {
            verdict.find(Promise.MESSAGES, "RocketMQ took no command of the service");
        }
        verdict.figure("messages", all.size());
        verdict.figure("twice", repeated.size());
    }

    private static List<Message> those(List<Message> messages, Predicate<Message> condition) {
        return messages.stream().filter(condition).toList();
    }

    /** By their first arrivals: QoS 1 may repeat earlier messages. */
    private static List<Message> overtaking(List<Message> messages) {
        Map<Flow, Double> latest = new HashMap<>();
        List<Message> found = new ArrayList<>();
        for (Message message : those(messages, one -> one.arrived() != NEVER)) {
            if (latest.merge(new Flow(message.source(), message.target()), message.arrived(), Math::max)
                    > message.arrived()) {
                found.add(message);
            }
        }
        return found;
    }
}
