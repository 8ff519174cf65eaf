// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.junit.jupiter.api.Test;

/** The bytes of commands, which logs contain and gateways of other releases send. */
final class CommandFormatTest {

    /** The beginning of an entry with one command. */
    private static final String ENTRY_OF_ONE = "01" + "0000000000000002" + "0173" + "01" + "01";

    @Test
    void commandsWithoutNewContentKeepTheirBytes() {
        Entry read = MetaCodec.ENTRY.decode(HexFormat.of().parseHex(MetaCodecTest.VERSION_1));

        // only joining has another tag since then
        assertThat(HexFormat.of().formatHex(MetaCodec.ENTRY.encode(read)))
                .isEqualTo(MetaCodecTest.VERSION_1.replace("0901016e0000000000000001", "0d01016e000000000000000100"));
    }

    @Test
    void laterCommandsWithoutNewContentKeepTheirBytes() {
        Claim claim = new Claim(new ClientId("c"), 9);
        Message message =
                new Message(new TopicName("t"), Payload.ofUtf8("p"), Qos.AT_LEAST_ONCE, true, claim.client(), 77);
        String retain = "016e" + "01740170" + "0101" + "010163" + "0000000000000005";

        assertThat(bytesOf(new Command.Retain("n", message, 5, new Origin.Published(claim), false)))
                .isEqualTo("1201" + retain + "0101630000000000000009");
        assertThat(bytesOf(new Command.Retain("n", message, 5, new Origin.OfWill(claim, 0, false), true)))
                .isEqualTo("1202" + retain + "0201630000000000000009");
        assertThat(bytesOf(new Command.Retain("n", message, 5, new Origin.Backend(5), false)))
                .isEqualTo("1201" + retain + "03");
        assertThat(bytesOf(new Command.EndSession("n", claim, List.of(new SessionChange.Released(8)))))
                .isEqualTo("1401" + "016e" + "01630000000000000009" + "010508");
        assertThat(bytesOf(new Command.ClaimSession(
                        claim.client(),
                        "n",
                        false,
                        null,
                        Map.of(new QueueName("q"), new StartPoint(Map.of("b", 3L))),
                        null)))
                .isEqualTo("0102" + "0163" + "016e" + "00" + "00" + "01017101016203");
    }

    @Test
    void readsAndWritesASubscriptionWithItsRoutes() {
        Claim claim = new Claim(new ClientId("c"), 9);
        assertBytes(
                new Command.Subscribe(claim, List.of(new SessionChange.Released(8)), List.of(new TopicFilter("f"))),
                "1501" + "01630000000000000009" + "010508" + "010166");
    }

    @Test
    void readsAndWritesTheProgressOfSeveralSessions() {
        Command.WriteSession write =
                new Command.WriteSession(new Claim(new ClientId("c"), 9), List.of(new SessionChange.Released(8)));
        assertBytes(
                new Command.WriteProgress(List.of(write, write)),
                "2701" + "02" + ("01630000000000000009" + "010508").repeat(2));
    }

    @Test
    void readsAndWritesTheCommandsOfTimetables() {
        Message message = new Message(new TopicName("t"), Payload.ofUtf8("p"), Qos.AT_LEAST_ONCE, false, null);

        assertBytes(
                new Command.AddTimed(
                        "d", new Timetable.Entry("i", "k", "o", 5, message, true), new Timetable.Quota(2, 1)),
                "1601" + "0164" + "0169016b016f" + "0000000000000005" + "01740170" + "010000" + "00".repeat(13) + "01"
                        + "0000000000000002" + "0000000000000001");
        assertBytes(new Command.CancelTimed("d", "i"), "1701" + "0164" + "0169");
        assertBytes(
                new Command.BeginTimed("n", 1, "d", List.of("i")),
                "1801" + "016e" + "0000000000000001" + "0164" + "010169");
        assertBytes(new Command.FinishTimed("d", "i"), "1901" + "0164" + "0169");
    }

    @Test
    void readsAndWritesTheFormatsOfMqtt5() {
        Claim claim = new Claim(new ClientId("c"), 9);
        PublishProperties properties = new PublishProperties(
                true, 6, "x", new TopicName("r"), Payload.ofUtf8("d"), List.of(new UserProperty("a", "")));
        Message message = new Message(new TopicName("t"), Payload.ofUtf8("p"), Qos.AT_LEAST_ONCE, true, claim.client())
                .with(properties);
        Will will =
                new Will(new TopicName("w"), Payload.ofUtf8("p"), Qos.AT_MOST_ONCE, false, 300, Will.NEVER, properties);
        TopicFilter filter = new TopicFilter("f");
        SubscriptionOptions options = new SubscriptionOptions(true, false, 300);
        String written = "010000000000000006" + "010178" + "010172" + "010164" + "01016100";
        String never = "ffffffffffffffffff01";

        assertBytes(
                new Command.ClaimSession(claim.client(), "n", true, will, Map.of(), ClaimRequest.LONGEST),
                "0103" + "0163" + "016e" + "01" + "01" + "01770170" + "0000" + "ac02" + never + written + "00" + never);
        assertBytes(
                new Command.ReleaseSession(claim, List.of(new SessionChange.ExpiresAfter(300))),
                "0302" + "01630000000000000009" + "0109ac02");
        assertBytes(
                new Command.WriteSession(
                        claim,
                        List.of(
                                new SessionChange.Subscribed(
                                        filter, Qos.AT_LEAST_ONCE, new QueueName("q"), StartPoint.EARLIEST, options),
                                new SessionChange.Sent(
                                        new Delivery(8, Qos.AT_LEAST_ONCE, false, new Delivery.Held(message))))),
                "0202" + "01630000000000000009" + "02" + "01" + "0166" + "01" + "0171" + "00" + "0100ac02" + "04" + "08"
                        + "01" + "00" + "02" + "01740170" + "0101" + "010163" + written);
        assertBytes(
                new Command.Retain("n", message, 5, new Origin.Published(claim), true),
                "1203" + "016e" + "01740170" + "0101" + "010163" + written + "0000000000000005"
                        + "0101630000000000000009" + "01");
    }

    @Test
    void readsAndWritesFeaturesAndWhatWasSentAhead() {
        assertBytes(
                new Command.JoinNode("n", 1, "", "", Set.of("B", "A")),
                "0d03" + "016e" + "0000000000000001" + "00" + "0100" + "0201410142");
        assertBytes(
                new Command.ReleaseSession(
                        new Claim(new ClientId("c"), 9),
                        List.of(new SessionChange.SentAhead(new QueueName("q"), "b", List.of(300L, 305L)))),
                "0303" + "01630000000000000009" + "01" + "0b" + "0171" + "0162" + "02ac0205");
        assertBytes(
                new Command.ReleaseSession(
                        new Claim(new ClientId("c"), 9),
                        List.of(new SessionChange.ReachedOffset(new QueueName("q"), "b", 300))),
                "0303" + "01630000000000000009" + "01" + "0c" + "0171" + "0162" + "ac02");
    }

    @Test
    void readsSessionsAndJoinsOfTheReleaseBeforeFeatures() {
        TopicFilter filter = new TopicFilter("f");
        SessionState state = SessionState.EMPTY.after(List.of(new SessionChange.Subscribed(
                filter,
                Qos.AT_LEAST_ONCE,
                new QueueName("q"),
                new StartPoint(Map.of("b", 3L)),
                new SubscriptionOptions(true, false, 7))));
        String row = "02" + "01016601" + "01017101016203" + "00" + "00" + "010166010007";

        assertThat(MetaCodec.STATE.decode(HexFormat.of().parseHex(row))).isEqualTo(state);
        assertThat(HexFormat.of().formatHex(MetaCodec.STATE.encode(state))).isEqualTo(row);
        assertBytes(new Command.JoinNode("n", 1, "", "x"), "0d02" + "016e" + "0000000000000001" + "00" + "0178");
    }

    @Test
    void readsAndWritesTheCommandsOfPlannedRestarts() {
        Claim claim = new Claim(new ClientId("c"), 9);
        String ofClaim = "01630000000000000009";
        assertBytes(
                new Command.ParkSession(claim, List.of(), Payload.ofUtf8("s"), 300),
                "1c01" + ofClaim + "00" + "0173" + "ac02");
        assertBytes(
                new Command.UnparkSession("n", claim, Payload.ofUtf8("s"), 7),
                "1d01" + "016e" + ofClaim + "0173" + "07");
        assertBytes(new Command.AbandonUnpark("n", claim.client(), 7), "1e01" + "016e" + "0163" + "07");
        assertBytes(new Command.DelayWill(claim, 300), "1f01" + ofClaim + "ac02");
    }

    private static void assertBytes(Command command, String hex) {
        assertThat(bytesOf(command)).isEqualTo(hex);
        Entry read = MetaCodec.ENTRY.decode(HexFormat.of().parseHex(ENTRY_OF_ONE + hex));
        assertThat(read.commands()).usingRecursiveComparison().isEqualTo(List.of(command));
    }

    private static String bytesOf(Command command) {
        String entry = HexFormat.of().formatHex(MetaCodec.ENTRY.encode(new Entry(2, "s", 1, List.of(command))));
        assertThat(entry).startsWith(ENTRY_OF_ONE);
        return entry.substring(ENTRY_OF_ONE.length());
    }
}
