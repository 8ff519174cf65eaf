// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.topic;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.jspecify.annotations.Nullable;

/**
 * The user property that carries the properties of an AMQP publisher to AMQP consumers. MQTT clients can neither set
 * nor see it.
 */
public final class AmqpProperty {

    public static final String NAME = "mqttAmqpProperties";

    /** A second property of this kind, with a {@code RoutingNote}. */
    public static final String ROUTING = "mqttAmqpRouting";

    private AmqpProperty() {}

    /** Returns the same list if it has neither property. */
    public static List<UserProperty> removeFrom(List<UserProperty> properties) {
        return valueIn(properties) == null && valueIn(properties, ROUTING) == null
                ? properties
                : properties.stream()
                        .filter(each ->
                                !each.name().equals(NAME) && !each.name().equals(ROUTING))
                        .toList();
    }

    public static @Nullable String valueIn(List<UserProperty> properties) {
        return valueIn(properties, NAME);
    }

    public static @Nullable String valueIn(List<UserProperty> properties, String name) {
        for (int i = 0; i < properties.size(); i++) {
            if (properties.get(i).name().equals(name)) {
                return properties.get(i).value();
            }
        }
        return null;
    }
}
