// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.forwards;

import java.util.List;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.resource.PublishChecks;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget.Item;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/** Makes the message with which an admin tests a forward. */
final class ForwardSample {
    private static final String TEST = "test";

    private ForwardSample() {}

    static Item of(Forward forward, Request request, Host host) {

        String usual = forward.filters().isEmpty()
                ? TEST
                : forward.filters().get(0).value().replaceAll("[+#]", TEST);
        Message message = new Message(
                        Request.parse("topic", request.query("topic", usual), TopicName::new, "a topic name"),
                        request.body().length == 0 ? Payload.ofUtf8("{\"test\":true}") : Payload.of(request.body()),
                        Qos.AT_LEAST_ONCE,
                        false,
                        PublishChecks.personOf(request).client())
                .with(new PublishProperties(false, 0, request.query("contentType"), null, null, List.of()));
        // Each test has its own event id, since receivers drop repetitions.
        return new Item(message, TEST, host.random().nextLong(Long.MAX_VALUE), host.millis());
    }
}
