// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.connect;

import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.access.Permissions;
import org.apache.rocketmq.mqtt.cs.codec.Packet.Connect;
import org.apache.rocketmq.mqtt.cs.codec.PacketProperties;
import org.apache.rocketmq.mqtt.cs.codec.Property;
import org.jspecify.annotations.Nullable;

/** Tells an MQTT 5.0 client in the CONNACK what differs from its request, and which limits apply (section 3.2.2.3). */
record ConnAckProperties(ConnectSettings settings, Permissions permissions) {
    /** Topics under this level and the client's id are proposed for responses. */
    private static final String RESPONSES = "response/";

    /** The session expiry that the store uses for a request: not longer than it keeps any session. */
    long expirySeconds(Connect connect) {
        long requested = connect.expirySeconds();
        return requested >= settings.sessionExpiry().toSeconds() ? ClaimRequest.LONGEST : requested;
    }

    /** The gateway may close a connection that seems dead at any time (section 3.1.2.10). */
    int keepAliveSeconds(Connect connect) {
        int seconds = connect.keepAliveSeconds();
        int max = settings.maxKeepAliveSeconds();
        return max > 0 && (seconds == 0 || seconds > max) ? max : seconds;
    }

    PacketProperties of(Connect connect, Person person) {
        if (!connect.dialect().isMqtt5()) {
            return PacketProperties.NONE;
        }
        PacketProperties answer = new PacketProperties();
        PacketProperties requested = connect.properties();
        if (connect.clientId().isEmpty()) {
            answer.with(
                    Property.ASSIGNED_CLIENT_IDENTIFIER, person.local().client().value()); // [MQTT5-3.2.2-16]
        }
        if (expirySeconds(connect) == ClaimRequest.LONGEST) {
            answer.with(Property.SESSION_EXPIRY, settings.sessionExpiry().toSeconds());
        }
        if (keepAliveSeconds(connect) != connect.keepAliveSeconds()) {
            answer.with(Property.SERVER_KEEP_ALIVE, keepAliveSeconds(connect)); // [MQTT5-3.2.2-21]
        }
        if (requested.wantsLimits()) {
            answer.with(Property.RECEIVE_MAXIMUM, settings.protocol().receiveMaximum())
                    .with(Property.MAXIMUM_PACKET_SIZE, settings.maxPacketSize());
            boolean acceptsAliases = requested.number(Property.TOPIC_ALIAS_MAXIMUM, 0) > 0;
            if (settings.protocol().aliasOffer().includes(connect.cleanSession(), acceptsAliases)) {
                answer.with(Property.TOPIC_ALIAS_MAXIMUM, PacketProperties.TOPIC_ALIAS_MAXIMUM);
            }
        }
        if (requested.number(Property.REQUEST_RESPONSE_INFORMATION, 0) == 1) { // [MQTT5-3.1.2-28]
            answer.with(Property.RESPONSE_INFORMATION, responseInformation(person));
        }
        return answer;
    }

    /** The beginning of topics to which the client may subscribe for responses; null if it may not. */
    private @Nullable String responseInformation(Person person) {
        ClientId client = person.local().client();
        String prefix = RESPONSES + client.value() + '/';
        boolean isAllowed = TopicFilter.fault(prefix + '#') == null
                && prefix.indexOf('+') < 0
                && permissions.maySubscribe(
                        person, person.tenant().admit(new TopicFilter(prefix + '#')), Qos.AT_LEAST_ONCE);
        return isAllowed ? prefix : null;
    }
}
