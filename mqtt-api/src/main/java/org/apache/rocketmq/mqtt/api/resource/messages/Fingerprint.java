// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import org.apache.rocketmq.mqtt.api.http.Json;
import org.apache.rocketmq.mqtt.api.resource.Payloads;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether two requests publish the same message to a topic. Its expiry does not count: equal requests lead to
 * different times.
 */
record Fingerprint(String hash) {

    private record Header(
            int qos,
            boolean retain,
            @Nullable String contentType,
            @Nullable TopicName responseTopic,
            Payloads.@Nullable Encoded correlationData,
            List<UserProperty> userProperties) {}

    static Fingerprint of(Message message) {
        PublishProperties properties = message.properties();
        MessageDigest digest = Sha256.digest();
        digest.update(Json.write(new Header(
                message.qos().level(),
                message.retain(),
                properties.contentType(),
                properties.responseTopic(),
                properties.correlationData() == null ? null : Payloads.encode(properties.correlationData()),
                properties.userProperties())));
        digest.update(message.payload().bytes());
        return new Fingerprint(HexFormat.of().formatHex(digest.digest()));
    }
}
