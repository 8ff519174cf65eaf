// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend.topic;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.ds.broker.Broker;

/** Where a topic is read from. {@code resumed}: an earlier run read it, so a broker that is new since is read fully. */
public record TopicStart(StartPoint from, boolean resumed) {

    /** The log position to start at; -1 if it is not known yet. */
    public long at(Broker broker) {
        return from.marks().getOrDefault(broker.name(), resumed ? 0 : broker.firstMark());
    }

    /** The earlier position at each broker. A broker that one start lacks has joined later, and gets no position. */
    public TopicStart earlier(TopicStart other) {
        Map<String, Long> marks = new LinkedHashMap<>(from.marks());
        marks.keySet().retainAll(other.from.marks().keySet());
        marks.replaceAll((broker, mark) -> Math.min(mark, other.from.marks().getOrDefault(broker, mark)));
        return new TopicStart(new StartPoint(marks), resumed || other.resumed);
    }
}
