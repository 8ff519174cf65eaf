// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The comparison finds the faults that a proxy adds to mosquitto. */
@Tag("slow")
final class SeededFaultsTest {

    private static final Duration LONG = Duration.ofSeconds(30);
    private static final String TWO_MESSAGES =
            "a3: connect; subscribe one/+ qos=1 | b3: connect; publish one/a qos=1; publish one/b qos=1";
    private static final String RESEND = "a3: connect persistent; subscribe one/a qos=1 | a3: withhold"
            + " | b3: connect; publish one/a qos=1 | a3: reset | a3: connect persistent";

    private static @Nullable Mosquitto mosquitto;
    private static int lanes;

    @BeforeAll
    static void start() throws IOException {
        mosquitto = Mosquitto.start();
    }

    @AfterAll
    static void stop() {
        if (mosquitto != null) {
            mosquitto.close();
        }
    }

    @Test
    void findsNothingInACorrectServer() throws IOException {
        assertThat(differences(RESEND, LONG, packet -> List.of(packet))).isEmpty();
    }

    @Test
    void findsALostMessage() throws IOException {
        assertThat(differences(
                        TWO_MESSAGES, Duration.ofSeconds(3), packet -> is("2.3", packet) ? List.of() : List.of(packet)))
                .containsExactly("a3@1: missing PUBLISH: PUBLISH 2.3 one/b qos=1");
    }

    @Test
    void findsACopyThatComesAfterAllOtherMessages() throws IOException {
        String program = "a3: connect; subscribe one/a | b3: connect; publish one/a qos=1";
        assertThat(differences(program, LONG, later("2.2", "last.1", true)))
                .containsExactly("a3@1: extra PUBLISH: PUBLISH 2.2 one/a qos=0");
    }

    @Test
    void findsAnotherOrderAcrossTopics() throws IOException {
        assertThat(differences(TWO_MESSAGES, LONG, later("2.2", "2.3", false)))
                .containsExactly(
                        "a3@1: reordered PUBLISH: PUBLISH 2.3 one/b qos=1 came before PUBLISH 2.2 one/a qos=1");
    }

    @Test
    void findsAResendWithoutDup() throws IOException {
        assertThat(differences(RESEND, LONG, packet -> is("3.2", packet) ? changed(packet, 0, 0x32) : List.of(packet)))
                .containsExactly("a3@5: changed PUBLISH: PUBLISH 3.2 one/a qos=1 same-packet-id"
                        + " (mosquitto: qos=1 dup same-packet-id)");
    }

    @Test
    void findsAResendWithAnotherPacketId() throws IOException {
        assertThat(differences(
                        RESEND,
                        LONG,
                        packet -> packet[0] == 0x3A ? changed(packet, 4 + packet[3], 1) : List.of(packet)))
                .containsExactly(
                        "a3@5: changed PUBLISH: PUBLISH 3.2 one/a qos=1 (mosquitto: qos=1 dup same-packet-id)");
    }

    @Test
    void findsAWrongRetainFlag() throws IOException {
        String program = "b3: connect; subscribe one/a; publish one/a qos=1 retain | a3: connect; subscribe one/a";
        assertThat(differences(program, LONG, packet -> packet[0] == 0x31 ? changed(packet, 0, 0x30) : List.of(packet)))
                .containsExactly("a3@2: changed PUBLISH: PUBLISH 1.3 one/a qos=0 (mosquitto: qos=0 retain)");
    }

    @Test
    void findsALostSession() throws IOException {
        assertThat(differences(RESEND, LONG, packet -> packet[0] == 0x20 ? changed(packet, 2, 0) : List.of(packet)))
                .containsExactly("a3@5: changed CONNACK: CONNACK session-present=0 code=0"
                        + " (mosquitto: session-present=1 code=0)");
    }

    @Test
    void findsARefusedSubscription() throws IOException {
        assertThat(differences(
                        TWO_MESSAGES,
                        LONG,
                        packet -> packet[0] == (byte) 0x90 && packet.length == 5
                                ? changed(packet, 4, 0x80)
                                : List.of(packet)))
                .containsExactly("a3@1: changed SUBACK: SUBACK 1.2 code=80 (mosquitto: code=01)");
    }

    /** mosquitto itself must fail, or the comparison would allow both behaviours. */
    @Test
    void expectsTheGatewaysSideOfAListedDifference() throws IOException {
        assertThat(differences("a5: connect; publish one/a qos=1", LONG, packet -> List.of(packet)))
                .containsExactly("a5@1: changed PUBACK: PUBACK 1.2 code=10 (mosquitto: code=0)");
    }

    private static List<String> differences(String program, Duration patience, Function<byte[], List<byte[]>> fault)
            throws IOException {
        return differences(program, patience, () -> fault);
    }

    private static List<String> differences(
            String program, Duration patience, Supplier<Function<byte[], List<byte[]>>> faults) throws IOException {
        InetSocketAddress reference = Objects.requireNonNull(mosquitto).address();
        try (FaultyProxy proxy = new FaultyProxy(reference, faults)) {
            Lane lane = new Lane(new Campaign.Servers(reference, List.of(proxy.address())), lanes++);
            return lane.compare(Program.parse(program), patience, false).differences().stream()
                    .map(Difference::toString)
                    .toList();
        }
    }

    /** Sends one message behind another. */
    private static Supplier<Function<byte[], List<byte[]>>> later(String first, String second, boolean alsoInTime) {
        return () -> {
            List<byte[]> held = new ArrayList<>();
            return packet -> {
                if (is(first, packet)) {
                    held.add(packet);
                    return alsoInTime ? List.of(packet) : List.of();
                }
                return is(second, packet)
                        ? Stream.concat(Stream.of(packet), held.stream()).toList()
                        : List.of(packet);
            };
        };
    }

    private static boolean is(String label, byte[] packet) {
        return new String(packet, StandardCharsets.ISO_8859_1).endsWith(" " + label + " ");
    }

    private static List<byte[]> changed(byte[] packet, int index, int value) {
        packet[index] = (byte) value;
        return List.of(packet);
    }
}
