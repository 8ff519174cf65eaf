// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.topic.AmqpProperty;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.Subscription.RetainHandling;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.cs.codec.Packet.Login;
import org.jspecify.annotations.Nullable;

/** Parses what follows the fixed header of each packet type (MQTT 3.1.1 section 3, MQTT 5.0 section 3). */
final class PacketBodyParser {

    private static final int CLEAN_SESSION = 0x02;
    private static final int WILL = 0x04;
    private static final int WILL_QOS_AND_RETAIN = 0x38;
    private static final int WILL_RETAIN = 0x20;
    private static final int PASSWORD = 0x40;
    private static final int USER_NAME = 0x80;

    private static final int DUP = 0x08;
    private static final int RETAIN = 0x01;
    private static final int NO_LOCAL = 0x04;
    private static final int RETAIN_AS_PUBLISHED = 0x08;
    private static final int RESERVED_OPTIONS = 0xC0;

    // The properties that a client may send in each packet type.
    private static final Set<Property> OF_CONNECT = EnumSet.of(
            Property.SESSION_EXPIRY,
            Property.RECEIVE_MAXIMUM,
            Property.MAXIMUM_PACKET_SIZE,
            Property.TOPIC_ALIAS_MAXIMUM,
            Property.REQUEST_RESPONSE_INFORMATION,
            Property.REQUEST_PROBLEM_INFORMATION,
            Property.USER_PROPERTY,
            Property.AUTHENTICATION_METHOD,
            Property.AUTHENTICATION_DATA);
    private static final Set<Property> OF_MESSAGE = EnumSet.of(
            Property.PAYLOAD_FORMAT,
            Property.MESSAGE_EXPIRY,
            Property.CONTENT_TYPE,
            Property.RESPONSE_TOPIC,
            Property.CORRELATION_DATA,
            Property.USER_PROPERTY);
    private static final Set<Property> OF_WILL = and(OF_MESSAGE, Property.WILL_DELAY);
    private static final Set<Property> OF_PUBLISH =
            and(OF_MESSAGE, Property.TOPIC_ALIAS, Property.SUBSCRIPTION_IDENTIFIER);
    private static final Set<Property> OF_ACKNOWLEDGEMENT = EnumSet.of(Property.REASON_STRING, Property.USER_PROPERTY);
    private static final Set<Property> OF_SUBSCRIBE =
            EnumSet.of(Property.SUBSCRIPTION_IDENTIFIER, Property.USER_PROPERTY);
    private static final Set<Property> OF_UNSUBSCRIBE = EnumSet.of(Property.USER_PROPERTY);
    private static final Set<Property> OF_DISCONNECT = and(OF_ACKNOWLEDGEMENT, Property.SESSION_EXPIRY);
    private static final Set<Property> OF_AUTH =
            and(OF_ACKNOWLEDGEMENT, Property.AUTHENTICATION_METHOD, Property.AUTHENTICATION_DATA);

    // The reason codes that a client may send in each packet type.
    private static final Set<Integer> CODES_OF_RECEIPT = Set.of(0, 0x10, 0x80, 0x83, 0x87, 0x90, 0x91, 0x97, 0x99);
    private static final Set<Integer> CODES_OF_RELEASE = Set.of(0, 0x92);
    private static final Set<Integer> CODES_OF_DISCONNECT =
            Set.of(0, 0x04, 0x80, 0x81, 0x82, 0x83, 0x90, 0x93, 0x94, 0x95, 0x96, 0x97, 0x98, 0x99);
    private static final Set<Integer> CODES_OF_AUTH = Set.of(0x18, 0x19);

    private PacketBodyParser() {}

    private static Set<Property> and(Set<Property> some, Property... more) {
        Set<Property> all = EnumSet.copyOf(some);
        all.addAll(List.of(more));
        return all;
    }

    static @Nullable Packet connect(PacketType type, FieldReader in, int flags) {
        String protocolName = in.text();
        int protocolLevel = in.oneByte();
        if (in.fault() != null) {
            return null;
        }
        Dialect dialect = Dialect.of(protocolName, protocolLevel);
        if (dialect == null) {
            if (!Dialect.isName(protocolName)) {
                in.fail(Fault.Kind.MALFORMED, "protocol name (expected: MQTT) [MQTT-3.1.2-1]");
            }
            in.skipRest();
            return new Packet.UnsupportedConnect(protocolLevel);
        }
        in.dialect = dialect;
        int connectFlags = in.oneByte();
        String error = connectFlagsFault(connectFlags, dialect);
        if (error != null) {
            in.fail(Fault.Kind.MALFORMED, error);
            return null;
        }
        int keepAliveSeconds = in.twoBytes();
        PacketProperties properties = properties(in, OF_CONNECT);
        checkConnect(in, properties);
        if (properties.maxPacketSize() != 0) {
            in.maxAnswerSize = properties.maxPacketSize();
        }
        String clientId = in.text();
        Will will = (connectFlags & WILL) != 0 ? will(in, connectFlags) : null;
        String username = (connectFlags & USER_NAME) != 0 && !isLoginOmitted(dialect, in) ? in.text() : null;
        Payload password = (connectFlags & PASSWORD) != 0 && !isLoginOmitted(dialect, in) ? in.binary() : null;
        boolean cleanSession = (connectFlags & CLEAN_SESSION) != 0;
        return new Packet.Connect(
                dialect, clientId, cleanSession, keepAliveSeconds, will, new Login(username, password), properties);
    }

    /** Reads the properties of an MQTT 5.0 packet. Packets of MQTT 3.x have no properties. */
    private static PacketProperties properties(FieldReader in, Set<Property> allowed) {
        return in.isMqtt5() ? PacketProperties.read(in, allowed) : PacketProperties.NONE;
    }

    private static void checkConnect(FieldReader in, PacketProperties properties) {
        if (properties.number(Property.RECEIVE_MAXIMUM, 1) == 0) {
            in.fail(Fault.Kind.PROTOCOL, "Receive Maximum: 0 (expected: at least 1)");
        }
        if (properties.number(Property.MAXIMUM_PACKET_SIZE, 1) == 0) {
            in.fail(Fault.Kind.PROTOCOL, "Maximum Packet Size: 0 (expected: at least 1)");
        }
        if (properties.has(Property.AUTHENTICATION_DATA) && !properties.has(Property.AUTHENTICATION_METHOD)) {
            in.fail(Fault.Kind.PROTOCOL, "Authentication Data without Authentication Method");
        }
    }

    /** In MQTT 3.1, a CONNECT may end before the user name and password that its flags announce. */
    private static boolean isLoginOmitted(Dialect dialect, FieldReader in) {
        return !dialect.strict && in.remaining() == 0;
    }

    private static @Nullable String connectFlagsFault(int flags, Dialect dialect) {
        if ((flags & 0x01) != 0 && dialect.strict) {
            return "reserved connect flag is set [MQTT-3.1.2-3]";
        }
        if ((flags & WILL) == 0 && (flags & WILL_QOS_AND_RETAIN) != 0 && dialect.strict) {
            return "will QoS or will retain without will [MQTT-3.1.2-13] [MQTT-3.1.2-15]";
        }
        if ((flags >> 3 & 3) == 3) {
            return "will QoS: 3 (expected: 0, 1 or 2) [MQTT-3.1.2-14]";
        }
        if ((flags & USER_NAME) == 0 && (flags & PASSWORD) != 0 && !dialect.isMqtt5()) {
            return "password without user name [MQTT-3.1.2-22]";
        }
        return null;
    }

    private static @Nullable Will will(FieldReader in, int flags) {
        PacketProperties properties = properties(in, OF_WILL);
        PublishProperties ofMessage = ofMessage(in, properties);
        TopicName topic = in.topicName();
        Payload payload = in.binary();
        return topic == null
                ? null
                : new Will(
                        topic,
                        payload,
                        Qos.of(flags >> 3 & 3),
                        (flags & WILL_RETAIN) != 0,
                        properties.number(Property.WILL_DELAY, 0),
                        properties.number(Property.MESSAGE_EXPIRY, Will.NEVER),
                        ofMessage);
    }

    /** The properties that receivers get, without the expiry. */
    private static PublishProperties ofMessage(FieldReader in, PacketProperties properties) {
        if (properties == PacketProperties.NONE) {
            return PublishProperties.NONE;
        }
        String responseTopic = properties.text(Property.RESPONSE_TOPIC);
        return new PublishProperties(
                properties.number(Property.PAYLOAD_FORMAT, 0) == 1,
                0,
                properties.text(Property.CONTENT_TYPE),
                responseTopic == null ? null : responseTopic(in, responseTopic),
                properties.binary(Property.CORRELATION_DATA),
                AmqpProperty.removeFrom(properties.userProperties()),
                properties.has(Property.PAYLOAD_FORMAT));
    }

    private static @Nullable TopicName responseTopic(FieldReader in, String text) {
        String error = TopicName.fault(text);
        if (error != null) {
            in.fail(Fault.Kind.PROTOCOL, "Response Topic: " + error + " [MQTT5-3.3.2-14]");
        }
        return error == null ? new TopicName(text) : null;
    }

    static @Nullable String publishFlagsFault(int flags, boolean isTolerant) {
        int qos = flags >> 1 & 3;
        if (qos == 3) {
            return "PUBLISH QoS: 3 (expected: 0, 1 or 2) [MQTT-3.3.1-4]";
        }
        return qos == 0 && (flags & DUP) != 0 && !isTolerant ? "PUBLISH of QoS 0 with DUP [MQTT-3.3.1-2]" : null;
    }

    static @Nullable Packet publish(PacketType type, FieldReader in, int flags) {
        Qos qos = Qos.of(flags >> 1 & 3);
        String sentTopic = in.isMqtt5() ? in.text() : "";
        TopicName topic = in.isMqtt5() ? null : in.topicName();
        int packetId = qos == Qos.AT_MOST_ONCE ? 0 : in.packetId();
        PublishProperties ofMessage = PublishProperties.NONE;
        if (in.isMqtt5()) {
            PacketProperties properties = properties(in, OF_PUBLISH);
            if (properties.has(Property.SUBSCRIPTION_IDENTIFIER)) {
                in.fail(Fault.Kind.PROTOCOL, "Subscription Identifier from a client [MQTT5-3.3.4-6]");
            }
            topic = topicOrAlias(in, sentTopic, properties);
            ofMessage = ofMessage(in, properties);
            long expirySeconds = properties.number(Property.MESSAGE_EXPIRY, Will.NEVER);
            if (expirySeconds != Will.NEVER) {
                ofMessage = ofMessage.expiringAt(in.clock.millis() + expirySeconds * 1_000);
            }
        }
        if (topic == null || in.fault() != null) {
            return null;
        }
        return new Packet.Publish(
                topic, in.rest(), qos, (flags & DUP) != 0, (flags & RETAIN) != 0, packetId, ofMessage);
    }

    /** Must run in the order of the packets, because a PUBLISH can change the meaning of an alias. */
    private static @Nullable TopicName topicOrAlias(FieldReader in, String sent, PacketProperties properties) {
        if (in.fault() != null) {
            return null;
        }
        if (!properties.has(Property.TOPIC_ALIAS)) {
            if (sent.isEmpty()) {
                in.fail(Fault.Kind.PROTOCOL, "neither topic nor topic alias");
            }
            return in.fault() == null ? in.topicName(sent) : null;
        }
        int alias = (int) properties.number(Property.TOPIC_ALIAS, 0);
        if (alias == 0 || alias > TopicAliases.MAXIMUM) { // [MQTT5-3.3.2-8] [MQTT5-3.3.2-9]
            in.fail(
                    Fault.Kind.TOPIC_ALIAS,
                    "topic alias: " + alias + " (expected: 1.." + TopicAliases.MAXIMUM + ", see CONNACK)");
            return null;
        }
        if (sent.isEmpty()) {
            TopicName known = in.aliases().get(alias);
            if (known == null) {
                in.fail(Fault.Kind.PROTOCOL, "topic alias " + alias + " was not set on this connection");
            }
            return known;
        }
        TopicName topic = in.topicName(sent);
        if (topic != null) {
            in.aliases().set(alias, topic);
        }
        return topic;
    }

    static @Nullable Packet acknowledgement(PacketType type, FieldReader in, int flags) {
        int packetId = in.packetId();
        boolean isReceipt = type == PacketType.PUBACK || type == PacketType.PUBREC;
        int code = reasonCode(in, isReceipt ? CODES_OF_RECEIPT : CODES_OF_RELEASE);
        lastProperties(in, OF_ACKNOWLEDGEMENT);
        return new Packet.Ack(type, packetId, code);
    }

    /** The reason code may be absent: then it is 0. */
    private static int reasonCode(FieldReader in, Set<Integer> codes) {
        int code = in.remaining() == 0 || !in.isMqtt5() ? 0 : in.oneByte();
        if (!codes.contains(code)) {
            in.fail(Fault.Kind.PROTOCOL, String.format("reason code: 0x%02X (expected: one for this packet)", code));
        }
        return code;
    }

    /** After a reason code, the properties may be absent. */
    private static PacketProperties lastProperties(FieldReader in, Set<Property> allowed) {
        return in.remaining() == 0 ? PacketProperties.NONE : properties(in, allowed);
    }

    static @Nullable Packet disconnect(PacketType type, FieldReader in, int flags) {
        int code = reasonCode(in, CODES_OF_DISCONNECT);
        PacketProperties properties = lastProperties(in, OF_DISCONNECT);
        if (!properties.has(Property.SESSION_EXPIRY)) {
            return new Packet.Disconnect(code, null);
        }
        long seconds = properties.number(Property.SESSION_EXPIRY, 0);
        return new Packet.Disconnect(code, seconds == Packet.NO_EXPIRY ? ClaimRequest.LONGEST : seconds);
    }

    static @Nullable Packet auth(PacketType type, FieldReader in, int flags) {
        int code = reasonCode(in, CODES_OF_AUTH);
        PacketProperties properties = lastProperties(in, OF_AUTH);
        return new Packet.Auth(
                code, properties.text(Property.AUTHENTICATION_METHOD), properties.binary(Property.AUTHENTICATION_DATA));
    }

    static @Nullable Packet subscribe(PacketType type, FieldReader in, int flags) {
        int packetId = in.packetId();
        PacketProperties properties = properties(in, OF_SUBSCRIBE);
        int identifier = (int) properties.number(Property.SUBSCRIPTION_IDENTIFIER, 0);
        if (identifier == 0 && properties.has(Property.SUBSCRIPTION_IDENTIFIER)) {
            in.fail(Fault.Kind.PROTOCOL, "Subscription Identifier: 0 (expected: at least 1)");
        }
        if (isEmptyInMqtt31(in)) {
            return new Packet.Subscribe(packetId, List.of(), List.of());
        }
        expectFilter(in);
        List<Subscription> requests = new ArrayList<>(1);
        do { // at least one [MQTT-3.8.3-3]
            TopicFilter filter = in.topicFilter();
            int options = in.oneByte();
            checkOptions(in, options);
            if (filter == null || in.fault() != null) {
                return null;
            }
            if (in.isMqtt5()) {
                requests.add(subscription(in, filter, options, identifier));
            } else if (in.isBridge() && !filter.isShared()) {
                requests.add(subscription(in, filter, options | NO_LOCAL | RETAIN_AS_PUBLISHED, identifier));
            } else {
                requests.add(new Subscription(filter, Qos.of(options)));
            }
        } while (in.remaining() > 0);
        return new Packet.Subscribe(packetId, requests, properties.userProperties());
    }

    private static boolean isEmptyInMqtt31(FieldReader in) {
        return in.remaining() == 0 && Dialect.isTolerant(in.dialect);
    }

    /** MQTT 5.0 calls a packet without a topic filter a protocol error [MQTT5-3.8.3-2] [MQTT5-3.10.3-2]. */
    private static void expectFilter(FieldReader in) {
        if (in.isMqtt5() && in.remaining() == 0) {
            in.fail(Fault.Kind.PROTOCOL, "no topic filter (expected: at least one)");
        }
    }

    private static void checkOptions(FieldReader in, int options) {
        if (!in.isMqtt5()) {
            if (options > 2) {
                in.fail(Fault.Kind.MALFORMED, "requested QoS: " + options + " (expected: 0, 1 or 2) [MQTT-3.8.3-4]");
            }
        } else if ((options & RESERVED_OPTIONS) != 0) {
            in.fail(Fault.Kind.MALFORMED, "reserved subscription options are set [MQTT5-3.8.3-5]");
        } else if ((options & 3) == 3 || (options >> 4 & 3) == 3) {
            in.fail(
                    Fault.Kind.PROTOCOL,
                    "subscription options: " + options + " (expected: QoS and Retain Handling 0, 1 or 2)");
        }
    }

    private static Subscription subscription(FieldReader in, TopicFilter filter, int options, int identifier) {
        boolean noLocal = (options & NO_LOCAL) != 0;
        if (filter.isShared()) {
            if (filter.withoutGroup() == null) {
                in.fail(
                        Fault.Kind.PROTOCOL,
                        "shared subscription (expected: $share/name/filter) [MQTT5-4.8.2-1] [MQTT5-4.8.2-2]");
            } else if (noLocal) {
                in.fail(Fault.Kind.PROTOCOL, "No Local with a shared subscription [MQTT5-3.8.3-4]");
            }
        }
        return new Subscription(
                filter,
                Qos.of(options & 3),
                new SubscriptionOptions(noLocal, (options & RETAIN_AS_PUBLISHED) != 0, identifier),
                RetainHandling.of(options >> 4 & 3));
    }

    static @Nullable Packet unsubscribe(PacketType type, FieldReader in, int flags) {
        int packetId = in.packetId();
        properties(in, OF_UNSUBSCRIBE);
        if (isEmptyInMqtt31(in)) {
            return new Packet.Unsubscribe(packetId, List.of());
        }
        expectFilter(in);
        List<TopicFilter> filters = new ArrayList<>(1);
        do { // at least one [MQTT-3.10.3-2]
            TopicFilter filter = in.topicFilter();
            if (filter == null) {
                return null;
            }
            filters.add(filter);
        } while (in.remaining() > 0);
        return new Packet.Unsubscribe(packetId, filters);
    }
}
