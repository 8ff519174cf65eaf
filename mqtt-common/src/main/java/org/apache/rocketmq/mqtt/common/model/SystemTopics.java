// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

/** MQTT topics with messages of the gateways themselves. The methods take names of any tenant. */
public final class SystemTopics {

    /** Topics with events of clients, which only clients with an access rule for them may see. */
    public static final String CLIENTS = "$SYS/brokers/";

    /** Topics with figures of the cluster. */
    public static final String FIGURES = "$SYS/broker/";

    /** Bridges of Mosquitto publish here whether they are connected. */
    private static final String BRIDGES = FIGURES + "connection/";

    private SystemTopics() {}

    /** Whether a topic belongs to the figures that gateways publish. A client could publish false ones. */
    public static boolean hasFigures(String topic) {
        return Tenant.localStartsWith(topic, FIGURES) && !Tenant.localStartsWith(topic, BRIDGES);
    }

    /** Whether a filter or topic names {@link #CLIENTS}. Filters that match them by a wildcard get no events. */
    public static boolean showsClients(String topicOrFilter) {
        return Tenant.localStartsWith(topicOrFilter, CLIENTS);
    }
}
