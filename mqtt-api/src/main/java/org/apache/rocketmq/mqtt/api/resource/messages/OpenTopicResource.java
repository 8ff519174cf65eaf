// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.report.SystemSource;

/** Opens a topic of RocketMQ for devices. A gateway that is not reached learns it from the metadata. */
public final class OpenTopicResource {

    private final SystemSource system;
    private final Operation<Name, Name> open;

    record Name(String name) {}

    record OpenedTopic(String name, List<Unreached> unreached) {}

    public OpenTopicResource(SystemSource system, GatewayCalls calls) {
        this.system = system;
        open = calls.define("topics.open", Name.class, Name.class, this::openHere);
    }

    public List<Route> routes() {
        return List.of(Route.put(
                "/open-topics/{name}",
                Role.ADMIN,
                request -> openHere(new Name(request.path("name")))
                        .thenCompose(topic -> open.askOthers(topic)
                                .thenApply(answers -> new OpenedTopic(topic.name, answers.unreached())))));
    }

    private CompletionStage<Name> openHere(Name topic) {
        return system.openTopic(topic.name)
                .orElseThrow(
                        () -> ApiException.invalid(
                                "topic: " + topic.name
                                        + " (expected: a topic of RocketMQ, which is a first level such as meters; none of RocketMQ itself, of the gateway or in closedTopics)"))
                .thenApply(done -> topic);
    }
}
