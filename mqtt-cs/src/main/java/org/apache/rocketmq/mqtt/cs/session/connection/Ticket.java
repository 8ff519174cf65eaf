// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.connection;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.codec.PeerCodecs;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.LoginRules;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;
import org.apache.rocketmq.mqtt.cs.codec.Dialect;
import org.apache.rocketmq.mqtt.cs.codec.PacketProperties;
import org.apache.rocketmq.mqtt.cs.codec.Property;
import org.apache.rocketmq.mqtt.cs.deliver.memory.DeliveryMemory;
import org.jspecify.annotations.Nullable;

/**
 * What the next gateway of a connection needs beside the parked session. The metadata keeps the {@link #sealOf seal} of its
 * bytes and accepts it once, so nobody can change a ticket or use it again. Gateways of two releases exchange tickets: a
 * new component needs a new version.
 *
 * @param nonce random, because all else could be guessed
 * @param routes filters that lose their routes when a clean session is no longer parked
 * @param sentAliases topic aliases that gateways have chosen
 */
public record Ticket(
        Payload nonce,
        Claim claim,
        Login login,
        Terms terms,
        Events events,
        Input input,
        List<TopicFilter> routes,
        DeliveryMemory delivery,
        Map<String, Integer> sentAliases) {
    /** Fronts keep no larger ones. */
    public static final int MAX_BYTES = 4 << 20;

    private static final int NONCE_BYTES = 16;

    /** The numeric properties of a CONNECT that matter after the CONNACK. */
    private static final List<Property> NUMBERS = List.of(
            Property.SESSION_EXPIRY,
            Property.RECEIVE_MAXIMUM,
            Property.MAXIMUM_PACKET_SIZE,
            Property.TOPIC_ALIAS_MAXIMUM,
            Property.REQUEST_PROBLEM_INFORMATION);

    private static final Codec<Ticket> CODEC = Codec.versions(
            "ticket",
            List.of(
                    codec(loginCodec(Codec.absent(LoginRules.NONE), Codec.absent(0L))),
                    codec(loginCodec(Codec.TEXT.as(LoginRules::of, LoginRules::text), Codec.I64))));

    private static Codec<Login> loginCodec(Codec<LoginRules> rules, Codec<Long> stamp) {
        return Codec.record(
                Login.class,
                Codec.TEXT,
                Codec.numbered(
                        "dialect",
                        List.of(Dialect.V3_1, Dialect.V3_1_1, Dialect.V3_1_BRIDGE, Dialect.V3_1_1_BRIDGE, Dialect.V5)),
                Codec.SMALL,
                Codec.TEXT.as(Instant::parse, Instant::toString).optional(),
                Codec.TEXT.optional(),
                Codec.map(Codec.numbered("property", NUMBERS), Codec.NUMBER),
                rules,
                stamp);
    }

    private static Codec<Ticket> codec(Codec<Login> login) {
        return Codec.record(
                Ticket.class,
                Codec.BLOCK.as(Payload::of, Payload::bytes),
                Codec.record(Claim.class, Codec.TEXT.as(ClientId::new, ClientId::value), Codec.NUMBER),
                login,
                Codec.record(Terms.class, Codec.FLAG, Codec.I64, Codec.FLAG, Codec.FLAG),
                Codec.record(Events.class, Codec.NUMBER, Codec.NUMBER, Codec.NUMBER),
                Codec.record(
                        Input.class,
                        Codec.map(Codec.U16, Codec.TEXT.as(TopicName::new, TopicName::value)),
                        Codec.U16.list(),
                        Codec.FLAG),
                PeerCodecs.FILTER.list(),
                DeliveryMemory.CODEC,
                Codec.map(Codec.TEXT, Codec.U16));
    }

    /** There is no second login: tokens expire, and SCRAM cannot be repeated. See {@link ConnectedClient}. */
    public record Login(
            String user,
            Dialect dialect,
            int keepAliveSeconds,
            @Nullable Instant until,
            @Nullable String method,
            Map<Property, Long> numbers,
            LoginRules rules,
            long stamp) {

        public static Login of(ConnectedClient client) {
            PacketProperties requested = client.requested();
            return new Login(
                    client.person().user(),
                    client.dialect(),
                    client.keepAliveSeconds(),
                    client.until(),
                    requested.text(Property.AUTHENTICATION_METHOD),
                    NUMBERS.stream()
                            .filter(requested::has)
                            .collect(Collectors.toMap(
                                    each -> each, each -> requested.number(each, 0), (a, b) -> a, TreeMap::new)),
                    client.person().rules(),
                    client.person().stamp());
        }

        public PacketProperties requested() {
            if (method == null && numbers.isEmpty()) {
                return PacketProperties.NONE;
            }
            PacketProperties requested = new PacketProperties().with(Property.AUTHENTICATION_METHOD, method);
            numbers.forEach((property, value) -> requested.with(property, value.longValue()));
            return requested;
        }
    }

    /** See {@code SessionOwnership}. The will itself stays in the metadata. */
    public record Terms(boolean cleanStart, long expirySeconds, boolean isStored, boolean hasWill) {}

    /** Events do not show a move: they keep the epoch of the CONNECT, and their sequence grows. */
    public record Events(long epoch, long connectedAtMillis, long sequence) {}

    /**
     * @param unreleased packet ids of messages of QoS 2 that await their PUBREL
     * @param hasPublished see {@code PacketOrder}
     */
    public record Input(Map<Integer, TopicName> aliases, List<Integer> unreleased, boolean hasPublished) {}

    public static Payload newNonce(Host host) {
        byte[] bytes = new byte[NONCE_BYTES];
        host.secrets().nextBytes(bytes);
        return Payload.of(bytes);
    }

    public Payload encode() {
        return Payload.of(CODEC.encode(this));
    }

    /** @throws IllegalArgumentException if the ticket is invalid, or has a later version */
    public static Ticket decode(Payload bytes) {
        return CODEC.decode(bytes.bytes());
    }

    public static Payload sealOf(Payload bytes) {
        return Payload.of(Sha256.digest().digest(bytes.bytes()));
    }
}
