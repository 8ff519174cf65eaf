// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An application message (MQTT 3.1.1 section 1.2).
 *
 * @param qos QoS as published
 * @param retain RETAIN flag as published
 * @param publisher null for messages of backend services
 * @param revision revision that {@link org.apache.rocketmq.mqtt.common.port.RetainedStore#put} returned; 0 if the
 *     message was not retained before it was stored
 * @param properties properties of MQTT 5.0
 * @param serial set by a store that keeps it with the message; otherwise null
 * @param user as which the publisher has logged in, without its tenant. Null for anonymous clients and backend services, and in the
 *     retained copy of a message
 * @param formerPlaces empty unless a broker has lost the message, and it was stored again
 */
public record Message(
        TopicName topic,
        Payload payload,
        Qos qos,
        boolean retain,
        @Nullable ClientId publisher,
        long revision,
        PublishProperties properties,
        @Nullable Serial serial,
        @Nullable String user,
        List<FormerPlace> formerPlaces) {
    public Message {
        user = user == null || user.isEmpty() ? null : user;
        formerPlaces = List.copyOf(formerPlaces);
    }

    public Message(
            TopicName topic,
            Payload payload,
            Qos qos,
            boolean retain,
            @Nullable ClientId publisher,
            long revision,
            PublishProperties properties,
            @Nullable Serial serial,
            @Nullable String user) {
        this(topic, payload, qos, retain, publisher, revision, properties, serial, user, List.of());
    }

    public Message(
            TopicName topic,
            Payload payload,
            Qos qos,
            boolean retain,
            @Nullable ClientId publisher,
            long revision,
            PublishProperties properties,
            @Nullable Serial serial) {
        this(topic, payload, qos, retain, publisher, revision, properties, serial, null);
    }

    public Message(
            TopicName topic,
            Payload payload,
            Qos qos,
            boolean retain,
            @Nullable ClientId publisher,
            long revision,
            PublishProperties properties) {
        this(topic, payload, qos, retain, publisher, revision, properties, null);
    }

    public Message(TopicName topic, Payload payload, Qos qos, boolean retain, @Nullable ClientId publisher) {
        this(topic, payload, qos, retain, publisher, 0, PublishProperties.NONE);
    }

    public Message(
            TopicName topic, Payload payload, Qos qos, boolean retain, @Nullable ClientId publisher, long revision) {
        this(topic, payload, qos, retain, publisher, revision, PublishProperties.NONE);
    }

    public Message withRevision(long newRevision) {
        return new Message(topic, payload, qos, retain, publisher, newRevision, properties, serial, user, formerPlaces);
    }

    public Message with(PublishProperties changed) {
        return new Message(topic, payload, qos, retain, publisher, revision, changed, serial, user, formerPlaces);
    }

    public Message withSerial(Serial given) {
        return new Message(topic, payload, qos, retain, publisher, revision, properties, given, user, formerPlaces);
    }

    public Message withFormerPlaces(List<FormerPlace> places) {
        return places.equals(formerPlaces)
                ? this
                : new Message(topic, payload, qos, retain, publisher, revision, properties, serial, user, places);
    }

    /** @param name may have a tenant, as in a login */
    public Message withUser(@Nullable String name) {
        return new Message(
                topic,
                payload,
                qos,
                retain,
                publisher,
                revision,
                properties,
                serial,
                name == null ? null : Tenant.local(name),
                formerPlaces);
    }

    /** The approximate size in memory, in bytes, which limits message windows. */
    public int weight() {
        return 200 + topic.value().length() + payload.size() + properties.weight();
    }
}
