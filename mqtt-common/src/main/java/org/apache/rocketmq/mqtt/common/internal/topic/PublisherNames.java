// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.topic;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The names of RocketMQ properties and AMQP headers from which services learn who has published a message. */
public final class PublisherNames {

    public static final String USER = "mqttUsername";

    /** Also the names that services of other brokers trust, such as those of EMQX. Never changed. */
    private static final Set<String> SIMILAR = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

    static {
        SIMILAR.addAll(List.of("clientId", "client_id", "client-id", "mqttClient", "mqttClientId"));
        SIMILAR.addAll(List.of("user", "username", "user_name", "user-name", "mqttUser", USER));
    }

    private PublisherNames() {}

    /** Whether a service could take a property with this name for the client ID or the user. A device must not set it. */
    public static boolean includes(String name) {
        return SIMILAR.contains(name);
    }
}
