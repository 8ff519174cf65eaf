// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.report.SystemSource;
import org.apache.rocketmq.mqtt.common.internal.port.TopicDecisions;
import org.jspecify.annotations.Nullable;

/** Opens a topic of RocketMQ for devices, or closes it. A gateway that is not reached learns it from the metadata. */
public final class OpenTopicResource {

    private final SystemSource system;
    private final Operation<Name, Name> open;
    private final Operation<Name, Name> reload;

    record Name(String name) {}

    record Opening(@Nullable Boolean bring) {}

    /** @param note what the operator has to know about the earlier messages */
    record DecidedTopic(String name, String note, List<Unreached> unreached) {}

    public OpenTopicResource(SystemSource system, GatewayCalls calls) {
        this.system = system;
        // Gateways of 2.2.0 know only the first operation, and nothing else is possible beside them.
        open = calls.define(
                "topics.open",
                Name.class,
                Name.class,
                topic -> about(topic.name).open(topic.name).thenApply(done -> topic));
        reload = calls.define(
                "topics.reload",
                Name.class,
                Name.class,
                topic -> about(topic.name).reload().thenApply(done -> topic));
    }

    public List<Route> routes() {
        return List.of(
                Route.put("/open-topics/{name}", Role.ADMIN, this::open),
                Route.delete("/open-topics/{name}", Role.ADMIN, this::close));
    }

    private CompletionStage<DecidedTopic> open(Request request) {
        String name = request.path("name");
        TopicDecisions topics = about(name);
        String other = topics.defaultBeside(name);
        if (request.body().length == 0
                || !Boolean.TRUE.equals(request.body(Opening.class).bring())) {
            return tell(
                    topics.open(name),
                    open,
                    name,
                    "Earlier messages of devices stay in " + other + ", unless you open the topic with --bring.");
        }
        return tell(
                topics.openAndBring(name),
                reload,
                name,
                "Its earlier messages in " + other + " are being copied, with the property mqttBrought; the status"
                        + " warns until they are. The copies follow newer messages, and consumers of " + other
                        + " have these messages already. MQTT subscribers do not get them again.");
    }

    private CompletionStage<DecidedTopic> close(Request request) {
        String name = request.path("name");
        TopicDecisions topics = about(name);
        return tell(
                topics.close(name),
                reload,
                name,
                "Messages of devices go to " + topics.defaultBeside(name) + ", and devices get none from this topic.");
    }

    private static CompletionStage<DecidedTopic> tell(
            CompletionStage<Void> decided, Operation<Name, Name> others, String name, String note) {
        return decided.thenCompose(done -> others.askOthers(new Name(name)))
                .thenApply(answers -> new DecidedTopic(name, note, answers.unreached()));
    }

    private TopicDecisions about(String topic) {
        return system.topics()
                .filter(topics -> topics.mayReachDevices(topic))
                .orElseThrow(
                        () -> ApiException.invalid(
                                "topic: " + topic
                                        + " (expected: a topic of RocketMQ, which is a first level such as meters; none of RocketMQ itself, of the gateway or in closedTopics)"));
    }
}
