// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.diagnosis;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.diagnosis.Background.Kind;
import org.apache.rocketmq.mqtt.api.diagnosis.Background.Step;
import org.apache.rocketmq.mqtt.api.diagnosis.EvidenceFinder.Question;
import org.apache.rocketmq.mqtt.api.history.History;
import org.apache.rocketmq.mqtt.api.history.Omissions;
import org.apache.rocketmq.mqtt.api.history.SubscriptionHistory;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/** Finds the {@link Background} that this gateway remembers. Safe for any thread. */
record BackgroundFinder(History history, Omissions omissions) {

    /** Enough to tell whether a client was the only member. */
    private static final int MAX_MEMBERS = 2;

    Background find(Question question) {
        ClientId client = new ClientId(question.client());
        TopicName topic = new TopicName(question.topic());
        return new Background(
                omissions.refusal(client, question.broker(), question.position()).stream()
                        .toList(),
                history.denials().ofSubscription(client, topic).stream().toList(),
                nearest(steps(client, topic), Instant.ofEpochMilli(question.storedAtMillis())),
                members(question.client()),
                Instant.ofEpochMilli(Math.max(
                        history.storedSessions().sinceMillis(),
                        history.otherSessions().sinceMillis())),
                true);
    }

    private List<Step> steps(ClientId client, TopicName topic) {
        List<Step> steps = new ArrayList<>();
        for (ClientEvent event : history.events().of(client)) {
            if (event.change() instanceof Connected start) {
                steps.add(step(start.connection().cleanStart() ? Kind.CLEAN_START : Kind.RESUME, event.atMillis()));
            } else if (event.change() instanceof Disconnected end) {
                steps.add(new Step(
                        Kind.DISCONNECT,
                        Instant.ofEpochMilli(event.atMillis()),
                        end.connection().expirySeconds()));
            }
        }
        subscriptions()
                .flatMap(each -> each.of(client).stream())
                .filter(each -> each.from() != null
                        && each.filter() != null
                        && each.filter().matches(topic))
                .forEach(each -> steps.add(step(Kind.SUBSCRIBE, each.atMillis())));
        history.deletions().of(client).forEach(at -> steps.add(step(Kind.DELETE, at)));
        return steps;
    }

    private static Step step(Kind kind, long atMillis) {
        return new Step(kind, Instant.ofEpochMilli(atMillis), 0);
    }

    /** A client that reconnects all the time has thousands of steps. */
    private static List<Step> nearest(List<Step> steps, Instant time) {
        Background all = new Background(List.of(), List.of(), steps, List.of(), Instant.MIN, true);
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.concat(all.last(time, kind).stream(), all.first(time, kind).stream()))
                .toList();
    }

    /** Empty unless the id is that of a group. */
    private List<String> members(String id) {
        Group group = Group.of(id);
        return group == null
                ? List.of()
                : subscriptions()
                        .flatMap(each -> each.ofShared(filter -> group.equals(Group.of(filter.value()))))
                        .map(each -> each.client().value())
                        .distinct()
                        .limit(MAX_MEMBERS)
                        .toList();
    }

    private Stream<SubscriptionHistory> subscriptions() {
        return Stream.of(history.storedSessions(), history.otherSessions());
    }
}
