// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.model.MqttText;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/**
 * The properties of one MQTT 5.0 packet (section 2.2.2). Not changed after the packet is created, except by
 * {@link #with}.
 */
public final class PacketProperties {

    /** The highest topic alias that the gateway accepts from a client. */
    public static final int TOPIC_ALIAS_MAXIMUM = TopicAliases.MAXIMUM;

    private static final int SIZE_WITH_LIMITS = 64;

    /** For packets without properties, and for those of MQTT 3.1.1. */
    public static final PacketProperties NONE = new PacketProperties(Map.of(), List.of());

    /** Numbers are {@code Long}, the others {@code String} and {@code Payload}. */
    private final Map<Property, Object> values;

    private final List<UserProperty> userProperties;

    /** For an outgoing packet: add properties with {@link #with}. */
    public PacketProperties() {
        this(new EnumMap<>(Property.class), new ArrayList<>(0));
    }

    private PacketProperties(Map<Property, Object> values, List<UserProperty> userProperties) {
        this.values = values;
        this.userProperties = userProperties;
    }

    /** Reads the length and the properties. Refuses those that the packet type cannot have. */
    static PacketProperties read(FieldReader in, Set<Property> allowed) {
        int end = in.variableLength();
        if (end == 0 || in.fault() != null) {
            return NONE;
        }
        int after = in.remaining() - end;
        if (after < 0) {
            in.fail(Fault.Kind.MALFORMED, "properties of " + end + " bytes where " + in.remaining() + " remain");
            return NONE;
        }
        PacketProperties read = new PacketProperties();
        while (in.fault() == null && in.remaining() > after) {
            read.readOne(in, allowed, after);
        }
        if (in.fault() == null && in.remaining() < after) {
            in.fail(Fault.Kind.MALFORMED, "the last property is longer than the properties");
        }
        return read;
    }

    private void readOne(FieldReader in, Set<Property> allowed, int after) {
        int identifier = in.variableLength();
        Property property = Property.of(identifier);
        if (property == null || !allowed.contains(property)) {
            in.fail(
                    Fault.Kind.MALFORMED,
                    "property " + (property == null ? identifier : property) + " does not belong here");
            return;
        }
        if (property == Property.USER_PROPERTY) {
            userProperties.add(new UserProperty(in.text(), in.text()));
            return;
        }
        Object value = switch (property.type) {
            case FLAG -> (long) in.oneByte();
            case TWO_BYTES -> (long) in.twoBytes();
            case FOUR_BYTES -> in.fourBytes();
            case VARIABLE -> (long) in.variableLength();
            case TEXT -> in.text();
            case BINARY -> in.binary();
            case PAIR -> throw new IllegalStateException("handled before");
        };
        if (in.remaining() < after) {
            return; // the value ends behind the properties
        }
        if (property.type == Property.Type.FLAG && (long) value > 1) {
            in.fail(Fault.Kind.PROTOCOL, property + ": " + value + " (expected: 0 or 1)");
        } else if (values.put(property, value) != null) {
            in.fail(Fault.Kind.PROTOCOL, property + " twice");
        }
    }

    /** Adds a property to an outgoing packet. */
    public PacketProperties with(Property property, long value) {
        values.put(property, value);
        return this;
    }

    /** Adds a property to an outgoing packet. Null adds nothing. */
    public PacketProperties with(Property property, @Nullable Object value) {
        if (value != null) {
            values.put(property, value);
        }
        return this;
    }

    public boolean has(Property property) {
        return values.containsKey(property);
    }

    /** @param absent result if the packet does not have the property */
    public long number(Property property, long absent) {
        return values.get(property) instanceof Long number ? number : absent;
    }

    /** The largest packet that the sender of a CONNECT accepts [MQTT5-3.1.2-24]. */
    public long maxPacketSize() {
        return number(Property.MAXIMUM_PACKET_SIZE, FixedHeader.LARGEST_PACKET);
    }

    /**
     * The Reason String for the sender of a CONNECT; empty if it wants none [MQTT5-3.1.2-29], or the packet could become too
     * large for it [MQTT5-3.4.2-2].
     *
     * @param otherBytes of the packet, beyond a few
     */
    public String reasonFor(String text, int otherBytes) {
        String reason = Tenant.localIn(text);
        boolean fits = maxPacketSize() >= SIZE_WITH_LIMITS + otherBytes + 3L * reason.length();
        return fits && number(Property.REQUEST_PROBLEM_INFORMATION, 1) != 0 && MqttText.fault(reason) == null
                ? reason
                : "";
    }

    /** Whether the sender of a CONNECT is told the limits of the gateway. Small packets have no room for them. */
    public boolean wantsLimits() {
        return maxPacketSize() >= SIZE_WITH_LIMITS;
    }

    public @Nullable String text(Property property) {
        return (String) values.get(property);
    }

    public @Nullable Payload binary(Property property) {
        return (Payload) values.get(property);
    }

    List<UserProperty> userProperties() {
        return userProperties;
    }

    /** The approximate size in memory, in bytes. */
    public int weight() {
        int weight = size();
        for (UserProperty property : userProperties) {
            weight += 100 + property.name().length() + property.value().length();
        }
        return weight;
    }

    /** Size in bytes, without the length field. */
    int size() {
        int size = 0;
        for (Map.Entry<Property, Object> each : values.entrySet()) {
            Object value = each.getValue();
            size += 1
                    + switch (each.getKey().type) {
                        case FLAG -> 1;
                        case TWO_BYTES -> 2;
                        case FOUR_BYTES -> 4;
                        case VARIABLE -> FixedHeader.sizeOfLength((int) (long) value);
                        case TEXT -> 2 + ByteBufUtil.utf8Bytes((String) value);
                        case BINARY -> 2 + ((Payload) value).size();
                        case PAIR -> throw new IllegalStateException("not among these values");
                    };
        }
        return size;
    }

    /** Writes the properties with their length. The gateway adds no user properties of its own. */
    void write(ByteBuf out) {
        FixedHeader.writeLength(out, size());
        values.forEach((property, value) -> {
            out.writeByte(property.identifier);
            switch (property.type) {
                case FLAG -> out.writeByte((int) (long) value);
                case TWO_BYTES -> out.writeShort((int) (long) value);
                case FOUR_BYTES -> out.writeInt((int) (long) value);
                case VARIABLE -> FixedHeader.writeLength(out, (int) (long) value);
                case TEXT -> FixedHeader.writeText(out, (String) value);
                case BINARY -> out.writeShort(((Payload) value).size()).writeBytes(((Payload) value).bytes());
                case PAIR -> throw new IllegalStateException("not among these values");
            }
        });
    }

    @Override
    public String toString() {
        return values.keySet() + " and " + userProperties.size() + " user properties";
    }
}
