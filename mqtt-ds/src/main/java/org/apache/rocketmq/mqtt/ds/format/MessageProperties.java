// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import org.apache.rocketmq.mqtt.common.internal.topic.PublisherNames;
import org.apache.rocketmq.mqtt.common.model.ReceiptRequest;

/** Names of the RocketMQ message properties that carry MQTT data. rocketmq-mqtt uses the same names. */
public final class MessageProperties {

    /** Tag of all messages that devices publish. */
    public static final String DEVICE_TAG = "MQTT_COMMON";

    /** The MQTT topic, unchanged. */
    public static final String TOPIC = "originMqttTopic";

    /** Set by services of ApsaraMQ for MQTT instead of {@link #TOPIC}: the levels behind the RocketMQ topic. */
    public static final String SECOND_TOPIC = "mqttSecondTopic";

    /** Set by the same services instead of {@link #QOS}. */
    static final String QOS_OF_APSARA = "qoslevel";

    /** Set by gateways: the {@link ReceiptRequest}. Services set {@link ReceiptRequest#PROPERTY}. */
    static final String RECEIPT_OF = "mqttReceiptOf";

    /** QoS of the PUBLISH packet: 0, 1 or 2. */
    public static final String QOS = "qosLevel";

    /** Set by gateways: the publisher. In the message of a service, the name belongs to that service. */
    public static final String CLIENT_ID = "clientId";

    /** Set by gateways: the user as which the publisher has logged in. */
    public static final String USER = PublisherNames.USER;

    /** RETAIN flag of the PUBLISH packet: true or false. */
    public static final String RETAIN = "retain";

    /** Set by gateways: the revision of a retained message, see {@code Message.revision}. */
    static final String REVISION = "mqttRevision";

    /** Set by gateways on messages of QoS 2: the series and the number of a {@code Serial}, with a space between. */
    static final String SERIAL = "mqttSerial";

    /** true if the payload is empty. RocketMQ does not accept an empty body, so the body is then one byte to ignore. */
    public static final String EMPTY = "IS_EMPTY_MSG";

    /** Stamps messages that a gateway wrote: the readers of backend messages skip them. */
    public static final String GATEWAY = "mqttGateway";

    /** The unique key of the message for which {@link #GATEWAY} was set: see {@link GatewayStamp}. */
    static final String STAMPED_KEY = "mqttKey";

    /** Shows which values a service has changed in a copy: see {@link CopiedProperties}. */
    static final String DIGEST = "mqttDigest";

    /** Length of the MQTT topic at the start of the body, in bytes; set if the topic is too long for a property. */
    public static final String TOPIC_IN_BODY = "mqttTopicInBody";

    /** User Properties of MQTT 5.0 in their order: a JSON array of pairs, {@code [["name","value"],...]}. */
    public static final String USER_PROPERTIES = "mqttUserProperties";

    /** When the message expires, in Unix milliseconds. */
    public static final String EXPIRES_AT = "mqttExpireAt";

    /** The expiry that the sender chose, or 0. A copy has it if a maximum age has replaced {@link #EXPIRES_AT}. */
    static final String OWN_EXPIRES_AT = "mqttOwnExpireAt";

    /** Set by backend services: seconds after which the message expires, from the broker's store time on. */
    public static final String EXPIRY_SECONDS = "mqttExpirySeconds";

    public static final String CONTENT_TYPE = "mqttContentType";

    /** 1 if the payload is UTF-8 text. */
    public static final String PAYLOAD_FORMAT = "mqttPayloadFormat";

    public static final String RESPONSE_TOPIC = "mqttResponseTopic";

    /** Correlation Data in Base64. */
    public static final String CORRELATION = "mqttCorrelation";

    /** A JSON object with those of the properties above that are empty or have control characters. From format 7 on. */
    public static final String ESCAPED_PROPERTIES = "mqttEscapedProperties";

    /**
     * Length of a JSON object in the body, in bytes. It is at the start or behind the topic, and has those of the
     * properties above that are too large. Before format 7, it also has those of {@link #ESCAPED_PROPERTIES}.
     */
    public static final String PROPERTIES_IN_BODY = "mqttPropertiesInBody";

    /** Set by gateways on a message of a burst: the id of the {@link Reference} that adds it to light queues. */
    public static final String REFERENCE = "mqttReference";

    /** Set by gateways in a burst, from the first message of a second topic on: the place in the burst. */
    public static final String BURST_INDEX = "mqttBurstIndex";

    /** Only in a {@link Reference}: the number of its messages. */
    static final String REFERENCE_SIZE = "mqttReferenceSize";

    /** Set by gateways on entries of which a light queue may get a second copy: see {@link OnceKeys}. */
    static final String ONCE = "mqttOnce";

    /** Set by gateways on a message that a broker has lost: see {@link FormerPlaces}. */
    static final String FORMER_PLACES = "mqttFormerPlaces";
    /** Set by gateways on a copy for an absent session: see {@link CarriedProperty}. */
    static final String CARRIED = "mqttCarried";

    /** Set by gateways on some messages that have QoS 0 or expire: see {@link Tally}. */
    public static final String TALLY = "mqttTally";

    /** Set by gateways: the light queues whose entries are in the buckets that {@link #DISPATCH_LIST} names. */
    public static final String IN_BUCKETS = "mqttQueues";

    /** In a client's retry queue: how often the message was sent to the client before. */
    public static final String ATTEMPTS = "retryTimes";

    /** In a client's dead-letter queue: why the gateway gave the message up. */
    public static final String DEAD_REASON = "deadReason";

    /** More data of rocketmq-mqtt and its services, as JSON: see {@link ExtDataProperty}. */
    static final String EXTRA = "extData";

    /** In {@link #EXTRA}: the MQTT topic to show to devices. */
    static final String REAL_TOPIC = "mqttRealTopic";

    /** RocketMQ's property with the names of the light queues for a message, separated by commas. */
    public static final String DISPATCH_LIST = "INNER_MULTI_DISPATCH";

    /** RocketMQ's property with the offsets in these light queues; absent if the broker did not add the message. */
    static final String QUEUE_OFFSETS = "INNER_MULTI_QUEUE_OFFSET";

    /** RocketMQ's property with the number of messages in a batch. Their own properties are not on the batch. */
    public static final String BATCH_SIZE = "INNER_NUM";

    static final String TAGS = "TAGS";
    public static final String UNIQUE_KEY = "UNIQ_KEY";

    private MessageProperties() {}
}
