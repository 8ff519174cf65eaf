// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.List;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.jspecify.annotations.Nullable;

/**
 * For which messages a group keeps the order.
 *
 * @param name {@value #TOPIC} for the messages of one topic; the name of a user property for those with the same value;
 *     empty if the group keeps no order
 */
public record OrderBy(String name) {

    public static final OrderBy NONE = new OrderBy("");

    private static final String PROPERTY = "order-by";

    static final String TOPIC = "topic";

    /** The group's stored session contains the name, and so does each list of members. */
    public static final int MAX_LENGTH = 256;

    /** The order that a SUBSCRIBE packet asks for with the user property {@value #PROPERTY}. */
    public static OrderBy wantedBy(List<UserProperty> userProperties) {
        return userProperties.stream()
                .filter(each -> each.name().equals(PROPERTY))
                .findFirst()
                .map(each -> new OrderBy(each.value()))
                .orElse(NONE);
    }

    public boolean isTooLong() {
        return name.length() > MAX_LENGTH;
    }

    boolean isKept() {
        return !name.isEmpty();
    }

    /** Messages with the same key are delivered in their order. Null if no order is kept. */
    @Nullable
    Function<Message, String> key() {
        return isKept() ? this::keyOf : null;
    }

    private String keyOf(Message message) {
        if (!name.equals(TOPIC)) {
            for (UserProperty each : message.properties().userProperties()) {
                if (each.name().equals(name)) {
                    return each.value();
                }
            }
        }
        return message.topic().value();
    }
}
