// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example;

/** The tag and the user properties of messages from devices. */
final class DeviceProperty {
    static final String TAG = "MQTT_COMMON";

    static final String TOPIC = "originMqttTopic";

    /** "0", "1" or "2". */
    static final String QOS = "qosLevel";

    static final String CLIENT_ID = "clientId";

    static final String RETAIN = "retain";

    /** "true" if the payload was empty. The body must then be ignored, since RocketMQ does not allow an empty one. */
    static final String EMPTY = "IS_EMPTY_MSG";

    /** Replaces {@link #TOPIC} if that is too long: so many bytes at the start of the body are the MQTT topic. */
    static final String TOPIC_IN_BODY = "mqttTopicInBody";

    /** So many further bytes before the payload have the properties of MQTT 5.0 that are too large for RocketMQ. */
    static final String PROPERTIES_IN_BODY = "mqttPropertiesInBody";

    /** Set if the device waits for an answer (MQTT 5.0): the MQTT topic to send it to. */
    static final String RESPONSE_TOPIC = "mqttResponseTopic";

    /** To be copied from the request to the answer. */
    static final String CORRELATION = "mqttCorrelation";

    private DeviceProperty() {}
}
