// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.LoginRules;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.cs.codec.Dialect;
import org.apache.rocketmq.mqtt.cs.codec.Property;
import org.apache.rocketmq.mqtt.cs.deliver.memory.FullMemory;
import org.junit.jupiter.api.Test;

/** In an upgrade, tickets pass between releases in both directions. The recorded bytes must never change. */
final class TicketTest {
    private static final String VERSION_1 =
            "01056e6f6e63650470756d70140475736572043c0114313937302d30312d30315430303a30303a30305a010d53"
                    + "4352414d2d5348412d323536020016011500ffffffffffffffff01011317180100010174010019010100000001"
                    + "660101627fffffffffffffff010162000000000000000506ffff01000701000801000901000a00000000000000"
                    + "01fffffffffffffffe020000000000000001fffffffffffffffe0000000000000001fffffffffffffffe010000"
                    + "000000000001fffffffffffffffe0101710b010100000003612f230103612f620c010103612f620d0103612f62"
                    + "0e0100000003612f23000000000000000f01001001710162000000000000000300000000000000040101710162"
                    + "00000000000000030000000000000004010200110000120100000003612f6200000000010000000101730001";

    private final Ticket ticket = new Ticket(
            Payload.ofUtf8("nonce"),
            new SessionStore.Claim(new ClientId("pump"), 20),
            new Ticket.Login(
                    "user",
                    Dialect.V5,
                    60,
                    Instant.EPOCH,
                    "SCRAM-SHA-256",
                    Map.of(Property.RECEIVE_MAXIMUM, 21L, Property.SESSION_EXPIRY, 22L),
                    LoginRules.NONE,
                    0),
            new Ticket.Terms(false, -1, true, true),
            new Ticket.Events(19, 23, 24),
            new Ticket.Input(Map.of(1, new TopicName("t")), List.of(25), true),
            List.of(new TopicFilter("f")),
            FullMemory.create(),
            Map.of("s", 1));

    @Test
    void writesVersion1() {
        assertThat(HexFormat.of().formatHex(ticket.encode().bytes())).isEqualTo(VERSION_1);
    }

    @Test
    void readsVersion1() {
        assertThat(Ticket.decode(Payload.of(HexFormat.of().parseHex(VERSION_1))))
                .usingRecursiveComparison()
                .isEqualTo(ticket);
    }
}
