// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.List;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.http.Json;
import org.apache.rocketmq.mqtt.api.http.Response;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.resource.PublishChecks;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;

/**
 * Hides the content of a message from an operator who may not subscribe to its topic. It works on the
 * answers, so that no route can forget it. Lower roles get no content, and admins can change the rules. Safe for any thread.
 */
public record ReadChecks(Authorizer authorizer) {

    private static final List<String> CONTENT =
            List.of("payload", "encoding", "isShortened", "correlationData", "correlationEncoding", "userProperties");

    public Route around(Route route) {
        return route.withHandler(request -> request.sender() == null
                        || request.caller().role() != Role.OPERATOR
                ? route.handler().handle(request)
                : route.handler().handle(request).thenApply(answer -> shown(answer, PublishChecks.personOf(request))));
    }

    /** The only message in a complete response is the answer to the caller's own request. */
    private Object shown(Object answer, Person reader) {
        if (answer instanceof Response) {
            return answer;
        }
        JsonElement tree = Json.read(Json.write(answer), JsonElement.class);
        hideDenied(tree, reader);
        return tree;
    }

    private void hideDenied(JsonElement value, Person reader) {
        if (value.isJsonArray()) {
            value.getAsJsonArray().forEach(each -> hideDenied(each, reader));
        } else if (value instanceof JsonObject object) {
            if (object.get("topic") instanceof JsonPrimitive topic
                    && CONTENT.stream().anyMatch(object::has)
                    && !mayRead(reader, topic.getAsString())) {
                CONTENT.forEach(object::remove);
            }
            object.asMap().values().forEach(each -> hideDenied(each, reader));
        }
    }

    /** The role already shows which clients come and go. */
    private boolean mayRead(Person reader, String topic) {
        return SystemTopics.showsClients(Tenant.local(topic))
                || authorizer.maySubscribe(reader, new TopicFilter(topic), Qos.AT_MOST_ONCE);
    }
}
