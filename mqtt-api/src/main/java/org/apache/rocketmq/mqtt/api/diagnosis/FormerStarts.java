// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.diagnosis;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.history.History;
import org.apache.rocketmq.mqtt.api.history.SubscriptionHistory;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;

/** Tells gateways of an earlier release since when a client subscribes to a filter. Their diagnosis relies on it. */
public record FormerStarts(History history) {

    record Question(String client, String filter, String broker) {}

    /** @param position log position of the first message that the client gets from the broker */
    record Start(long position, Instant at) {}

    /** @param since there may have been others before this time */
    record Starts(List<Start> items, Instant since) {}

    public void serve(GatewayCalls calls) {
        calls.defineSync("history.starts", Question.class, Starts.class, this::find);
    }

    private Starts find(Question question) {
        TopicFilter filter = new TopicFilter(question.filter);
        List<Start> starts = new ArrayList<>();
        long since = 0;
        for (SubscriptionHistory changes : List.of(history.storedSessions(), history.otherSessions())) {
            for (SubscriptionHistory.Change each : changes.of(new ClientId(question.client))) {
                if (each.from() != null && filter.equals(each.filter())) {
                    starts.add(new Start(each.from().at(question.broker), Instant.ofEpochMilli(each.atMillis())));
                }
            }
            since = Math.max(since, changes.sinceMillis());
        }
        return new Starts(starts, Instant.ofEpochMilli(since));
    }
}
