// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.jspecify.annotations.Nullable;

/** A valid control packet from a client (MQTT 3.1.1 section 3). Holds no buffer, so nothing needs to be released. */
public sealed interface Packet {

    /** A session expiry of MQTT 5.0 that stands for "never". */
    long NO_EXPIRY = 0xFFFF_FFFFL;

    PacketType type();

    /** The packet with qualified topics and filters. Only the decoder calls this, once. */
    default Packet in(Tenant tenant) {
        return this;
    }

    /**
     * @param clientId as sent; may be empty or invalid
     * @param cleanSession whether a stored session is deleted; in MQTT 3.x also whether the new one is not stored
     * @param keepAliveSeconds 0: no keep-alive
     */
    record Connect(
            Dialect dialect,
            String clientId,
            boolean cleanSession,
            int keepAliveSeconds,
            @Nullable Will will,
            Login login,
            PacketProperties properties)
            implements Packet {
        @Override
        public PacketType type() {
            return PacketType.CONNECT;
        }

        /** The client id; a new one if the gateway may choose it [MQTT-3.1.3-6]; null if it is not acceptable. */
        public @Nullable ClientId idOrNew(Host host) {
            boolean mayBeEmpty = dialect.isMqtt5() || (cleanSession && dialect.allowsEmptyClientId());
            if (clientId.isEmpty() && mayBeEmpty) {
                return new ClientId("auto-" + host.newUuid());
            }
            boolean isReserved = clientId.startsWith(TopicFilter.SHARED); // names the session of a group
            return ClientId.fault(clientId) == null && !isReserved ? new ClientId(clientId) : null;
        }

        /** How long the client wants its session to be kept after the connection, in the terms of the session store. */
        public long expirySeconds() {
            if (!dialect.isMqtt5()) {
                return cleanSession ? 0 : ClaimRequest.LONGEST;
            }
            long seconds = properties.number(Property.SESSION_EXPIRY, 0);
            return seconds == NO_EXPIRY ? ClaimRequest.LONGEST : seconds;
        }
    }

    /** A CONNECT with an unsupported protocol version. The fields after the protocol level are not parsed. */
    record UnsupportedConnect(int protocolLevel) implements Packet {
        @Override
        public PacketType type() {
            return PacketType.CONNECT;
        }
    }

    /** User name and password of a CONNECT. */
    record Login(@Nullable String username, @Nullable Payload password) {
        /** Hides both values, since either may be a secret. */
        @Override
        public String toString() {
            return "Login";
        }
    }

    record Publish(
            TopicName topic,
            Payload payload,
            Qos qos,
            boolean dup,
            boolean retain,
            int packetId,
            PublishProperties properties)
            implements Packet {
        @Override
        public PacketType type() {
            return PacketType.PUBLISH;
        }

        @Override
        public Packet in(Tenant tenant) {
            TopicName admitted = tenant.admit(topic);
            return admitted.equals(topic)
                    ? this
                    : new Publish(admitted, payload, qos, dup, retain, packetId, properties);
        }

        public Message message(Person publisher) {
            return new Message(
                    topic,
                    payload,
                    qos,
                    retain,
                    publisher.client(),
                    0,
                    properties,
                    null,
                    Tenant.local(publisher.user()));
        }
    }

    /**
     * @param type PUBACK, PUBREC, PUBREL or PUBCOMP
     * @param reasonCode see {@link ReasonCode}; 0 in MQTT 3.x
     */
    record Ack(PacketType type, int packetId, int reasonCode) implements Packet {}

    /** @param requests at least one, in the order of the packet */
    record Subscribe(int packetId, List<Subscription> requests, List<UserProperty> userProperties) implements Packet {
        public Subscribe {
            requests = List.copyOf(requests);
            userProperties = List.copyOf(userProperties);
        }

        @Override
        public PacketType type() {
            return PacketType.SUBSCRIBE;
        }

        @Override
        public Packet in(Tenant tenant) {
            if (requests.stream().allMatch(each -> tenant.admit(each.filter()).equals(each.filter()))) {
                return this;
            }
            List<Subscription> admitted = requests.stream()
                    .map(each ->
                            new Subscription(tenant.admit(each.filter()), each.qos(), each.options(), each.retained()))
                    .toList();
            return new Subscribe(packetId, admitted, userProperties);
        }
    }

    /** @param filters at least one, in the order of the packet */
    record Unsubscribe(int packetId, List<TopicFilter> filters) implements Packet {
        public Unsubscribe {
            filters = List.copyOf(filters);
        }

        @Override
        public PacketType type() {
            return PacketType.UNSUBSCRIBE;
        }

        @Override
        public Packet in(Tenant tenant) {
            return filters.stream().allMatch(each -> tenant.admit(each).equals(each))
                    ? this
                    : new Unsubscribe(
                            packetId, filters.stream().map(tenant::admit).toList());
        }
    }

    record PingReq() implements Packet {
        @Override
        public PacketType type() {
            return PacketType.PINGREQ;
        }
    }

    /**
     * @param reasonCode see {@link ReasonCode}; 0 in MQTT 3.x
     * @param expirySeconds new session expiry, in the terms of the session store; null if it does not change
     */
    record Disconnect(int reasonCode, @Nullable Long expirySeconds) implements Packet {
        @Override
        public PacketType type() {
            return PacketType.DISCONNECT;
        }
    }

    /** A step of an authentication (MQTT 5.0 section 3.15). */
    record Auth(
            int reasonCode,
            @Nullable String method,
            @Nullable Payload data) implements Packet {
        @Override
        public PacketType type() {
            return PacketType.AUTH;
        }

        /** Omits the data, since it may be a secret. */
        @Override
        public String toString() {
            return "Auth[" + reasonCode + ", " + method + "]";
        }
    }
}
