// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.hostile.ClientWrite;
import org.apache.rocketmq.mqtt.common.hostile.Mutator;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.junit.jupiter.api.Test;

/**
 * Compares the gateway's decoder with Netty's. Both must read valid packets alike. The gateway must refuse what Netty
 * refuses; what else it refuses is listed below.
 */
final class DifferentialTest {

    private static final int CONVERSATIONS = 20_000;
    private static final int LONGER_THAN_ANY = 1 << 20;

    /** Errors that Netty's decoder does not report, or reports later. {@link StrictnessTest} has examples. */
    private static final List<Pattern> ON_PURPOSE = Stream.of(
                    "MALFORMED: PUBLISH of QoS 0 with DUP .*",
                    "MALFORMED: SUBSCRIBE: requested QoS: .*",
                    "MALFORMED: remaining length not in its shortest form",
                    // packets of fixed length, and bytes after the last field of a CONNECT
                    "MALFORMED: .* remaining length: .*",
                    "MALFORMED: CONNECT: (reserved connect flag|will QoS|password without user name).*",
                    "MALFORMED: .*: field of .* bytes where .* remain", // Netty reads the next packet instead
                    "MALFORMED: .*: string is not well-formed UTF-8 .*", // Netty accepts a few of them
                    "MALFORMED: .*: .*control character .*",
                    "BAD_FILTER: .*", // Netty does not check filters
                    "BAD_TOPIC: .*(control character|PUBLISH: empty).*",
                    "BAD_TOPIC: CONNECT: .*", // nor will topics
                    // Netty leaves the checks of packet type, first packet and version
                    // to the next handlers.
                    "MALFORMED: .* from a client .*",
                    "NOT_CONNECTED: .*",
                    "protocol level .*",
                    // It also leaves them what MQTT 5.0 says of properties, reason codes and options.
                    "PROTOCOL: .*",
                    "TOPIC_ALIAS: .*",
                    "BAD_TOPIC: PUBLISH: wildcard .*", // in a Response Topic
                    "MALFORMED: .*: (property .* does not belong here|number not in its shortest form .*)",
                    "MALFORMED: .*: (properties of .* remain|the last property is longer than the properties)",
                    "MALFORMED: SUBSCRIBE: reserved subscription options are set .*",
                    "TOO_LARGE: .*") // Netty does not count the fixed header
            .map(Pattern::compile)
            .toList();

    @Test
    void readsValidPacketsLikeNetty() {
        Random random = new Random(20_261_121);
        WellFormed packets = new WellFormed(random);
        for (int i = 0; i < CONVERSATIONS; i++) {
            List<byte[]> sent = new ArrayList<>(List.of(packets.connect()));
            for (int n = random.nextInt(6); n > 0; n--) {
                sent.add(packets.next());
            }
            byte[] all = Bytes.joined(sent.toArray(new byte[0][]));
            Reading ours = Reading.ours(all);
            assertThat(ours.refusal()).as(hex(all)).isNull();
            assertThat(ours.packets()).as(hex(all)).hasSize(sent.size());
            assertThat(ours).as(hex(all)).isEqualTo(Reading.nettys(all));
        }
    }

    @Test
    void refusesWhatNettyRefuses() {
        Mutator mutator = new Mutator(20_261_121);
        Map<String, String> unexplained = new TreeMap<>();
        for (int i = 0; i < CONVERSATIONS; i++) {
            byte[] all = Bytes.joined(mutator.conversation(mutator.random(i)).stream()
                    .map(ClientWrite::bytes)
                    .toArray(byte[][]::new));
            compare(all, unexplained);
        }
        assertThat(unexplained).isEmpty();
    }

    /** Also with the properties of MQTT 5.0. */
    @Test
    void refusesChangedPacketsThatNettyRefuses() {
        Random random = new Random(20_261_223);
        WellFormed packets = new WellFormed(random);
        Map<String, String> unexplained = new TreeMap<>();
        for (int i = 0; i < CONVERSATIONS; i++) {
            byte[] all = Bytes.joined(packets.connect(), packets.next(), packets.next());
            for (int n = random.nextInt(3); n >= 0; n--) {
                all[random.nextInt(all.length)] = (byte) random.nextInt();
            }
            compare(all, unexplained);
        }
        assertThat(unexplained).isEmpty();
    }

    private static void compare(byte[] changed, Map<String, String> unexplained) {
        byte[] all = beforeToleratedPacket(changed);
        Reading ours = Reading.ours(all).untilSecondConnect();
        if (!ours.packets().isEmpty() && ours.packets().get(0).startsWith("CONNECT bridge ")) {
            return; // Netty does not know the protocol levels of bridges
        }
        Reading nettys = Reading.nettys(all).untilSecondConnect();
        int common = Math.min(ours.packets().size(), nettys.packets().size());
        if (ours.packets().size() > common && isWithoutLogin(ours, common)) {
            return;
        }
        if (!ours.packets().subList(0, common).equals(nettys.packets().subList(0, common))) {
            unexplained.put(("read otherwise: " + ours + " " + nettys).replaceAll("[0-9]+", "N"), hex(all));
        } else if (ours.packets().size() > common) {
            unexplained.put(("only Netty's refuses: " + nettys.refusal()).replaceAll("[0-9]+", "N"), hex(all));
        } else if (ours.refusal() == null && nettys.refusal() != null && !isRefusedWhenWhole(all, ours)) {
            unexplained.put(("Netty's refuses, ours waits: " + nettys.refusal()).replaceAll("[0-9]+", "N"), hex(all));
        } else if (nettys.packets().size() > common || nettys.refusal() == null) {
            String refusal = ours.refusal();
            if (refusal != null
                    && ON_PURPOSE.stream().noneMatch(one -> one.matcher(refusal).matches())) {
                unexplained.put(("only ours refuses: " + refusal).replaceAll("[0-9]+", "N"), hex(all));
            } else if (refusal == null && nettys.packets().size() > common) {
                unexplained.put(("only Netty's reads on: " + nettys).replaceAll("[0-9]+", "N"), hex(all));
            }
        }
    }

    /** Netty's decoder knows neither the unused flags nor the longer packets of {@link Mqtt31Test}. */
    private static byte[] beforeToleratedPacket(byte[] all) {
        if (!hex(all).matches("1.(..){1,4}00064d5149736470.*")) {
            return all;
        }
        for (int start = 0, at = 0; start < all.length; start = at) {
            int type = (all[at] & 0xFF) >> 4;
            int flags = all[at++] & 0x0F;
            int length = 0;
            for (int shift = 0; at < all.length && shift < 28; shift += 7) {
                length |= (all[at] & 0x7F) << shift;
                if (all[at++] >= 0) {
                    break;
                }
            }
            boolean isTolerated = switch (PacketType.of(type)) {
                case CONNECT, DISCONNECT -> flags != 0;
                case PUBACK, PUBREC, PUBCOMP -> flags != 0 || length > 2;
                case PUBREL -> flags != 2 || length > 2;
                case SUBSCRIBE, UNSUBSCRIBE -> flags != 2;
                case PINGREQ -> flags != 0 || length > 0;
                default -> false;
            };
            if (isTolerated) {
                return Arrays.copyOf(all, start);
            }
            at += length;
        }
        return all;
    }

    /** In MQTT 3.1, a CONNECT may omit the user name that its flags announce; Netty's decoder reads the next packet instead. */
    private static boolean isWithoutLogin(Reading ours, int common) {
        String next = ours.packets().get(common);
        return next.startsWith("CONNECT MQIsdp 3 ") && next.endsWith(" null");
    }

    /** The gateway's decoder parses complete packets only. */
    private static boolean isRefusedWhenWhole(byte[] all, Reading before) {
        Reading whole = Reading.ours(Bytes.joined(all, new byte[LONGER_THAN_ANY]));
        return whole.refusal() != null && whole.packets().equals(before.packets());
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 200));
    }
}
