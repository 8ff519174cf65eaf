// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource;

import java.util.function.Function;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.jspecify.annotations.Nullable;

/**
 * The checks that all ways to publish through the API pass. Access rules see the name of the token as the user and
 * {@code $api/NAME} as the client; they do not apply to admins, who can change them. Safe for any thread.
 *
 * @param limits returns what is expected in place of a topic that exceeds a limit, or null
 */
public record PublishChecks(Authorizer authorizer, Function<String, @Nullable String> limits) {

    @Nullable
    String exceededLimits(String topic) {
        return limits.apply(topic);
    }

    /** @throws ApiException if the caller may not publish the message */
    void check(Message message, Request request) {
        String topic = message.topic().value();
        String expected = exceededLimits(topic);
        if (expected != null) {
            throw ApiException.invalidText("topic", topic, expected);
        }
        if (SystemTopics.showsClients(topic) || SystemTopics.hasFigures(topic)) {
            throw new ApiException(
                    ApiException.Code.FORBIDDEN,
                    "topic: " + topic + " (expected: one to which not only gateways publish)");
        }
        checkRules(message, request);
    }

    /** For a deletion, which must also be possible where nothing may be published any more. */
    void checkRules(Message message, Request request) {
        Caller caller = request.caller();
        Person person = new Person(new ClientId("$api/" + caller.name()), caller.name(), request.address());
        if (caller.role() != Role.ADMIN
                && !authorizer.mayPublish(person, message.topic(), message.qos(), message.retain())) {
            throw new ApiException(
                    ApiException.Code.FORBIDDEN,
                    "topic: " + message.topic() + " (expected: one to which an access rule lets user=" + caller.name()
                            + " publish)");
        }
    }
}
