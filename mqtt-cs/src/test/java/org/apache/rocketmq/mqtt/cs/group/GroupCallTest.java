// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup.Reason;
import org.apache.rocketmq.mqtt.cs.group.GroupCall.Answer;
import org.apache.rocketmq.mqtt.cs.group.GroupCall.Entry;
import org.apache.rocketmq.mqtt.cs.group.request.GroupAnswer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class GroupCallTest {

    private static final GroupName GROUP = new GroupName("ünit", new TopicFilter("a/+/#"));
    private static final Entry ENTRY =
            new Entry(1L << 40, 65_535, Qos.EXACTLY_ONCE, "broker-a", -64, 1L << 50, null, null, false, 0, 0);
    private static final Message MESSAGE =
            new Message(new TopicName("a/ü"), Payload.ofUtf8("content"), Qos.AT_LEAST_ONCE, true, new ClientId("c"));
    private static final PublishProperties PROPERTIES = new PublishProperties(
            true,
            1_700_000_000_000L,
            "text/plain",
            new TopicName("answer"),
            Payload.ofUtf8("request 7"),
            List.of(new UserProperty("a", "1"), new UserProperty("a", "")));

    private static final Codec<GroupCall> CALL = GroupProtocol.SERVICE.request();
    private static final Codec<GroupAnswer> ANSWER = GroupProtocol.SERVICE.answer();

    static Stream<GroupCall> calls() {
        return Stream.of(
                new GroupCall.Members(GROUP, -3, List.of()),
                new GroupCall.Members(
                        GROUP,
                        3,
                        List.of(
                                new GroupCall.Member(1, Qos.AT_LEAST_ONCE, 32, true, OrderBy.NONE, false, false, 0),
                                new GroupCall.Member(
                                        2, Qos.AT_MOST_ONCE, 1, false, new OrderBy("vehicle"), true, false, 0))),
                new GroupCall.Leave(GROUP, 2, true),
                new GroupCall.Answers(
                        GROUP,
                        List.of(
                                new Answer(1, null, ENTRY),
                                new Answer(1, Reason.TOO_LARGE, ENTRY),
                                new Answer(2, Reason.SILENT, ENTRY),
                                new Answer(2, Reason.UNSENT, ENTRY))),
                new GroupCall.Give(GROUP, 1, List.of(ENTRY, with(MESSAGE), with(MESSAGE.with(PROPERTIES)))),
                new GroupCall.Give(
                        GROUP,
                        1,
                        List.of(with(
                                MESSAGE.with(new PublishProperties(false, 0, null, null, null, List.of(), true))))));
    }

    private static Entry with(Message message) {
        return new Entry(3, 4, Qos.AT_LEAST_ONCE, "b", 5, 6, message, null, false, 0, 0);
    }

    @ParameterizedTest
    @MethodSource("calls")
    void decodesWhatItEncodes(GroupCall call) {
        assertThat(CALL.decode(CALL.encode(call))).usingRecursiveComparison().isEqualTo(call);
    }

    @ParameterizedTest
    @MethodSource("calls")
    void refusesMissingAndAdditionalBytes(GroupCall call) {
        byte[] whole = CALL.encode(call);
        for (int length = 0; length < whole.length; length++) {
            byte[] part = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> CALL.decode(part))
                    .as("%d of %d bytes", length, whole.length)
                    .isInstanceOf(IllegalArgumentException.class);
        }
        byte[] more = Arrays.copyOf(whole, whole.length + 1);
        assertThatThrownBy(() -> CALL.decode(more)).hasMessage("1 bytes too many");
    }

    /** One line for each of the {@link #calls}, as release d44a9946 wrote them. It only reads the last one. */
    @Test
    void hasTheBytesOfTheLastRelease() throws IOException {
        try (InputStream in = GroupCallTest.class.getResourceAsStream("group-calls.hex")) {
            assertThat(calls().map(CALL::encode).map(HexFormat.of()::formatHex))
                    .containsExactlyElementsOf(new String(in.readAllBytes(), StandardCharsets.US_ASCII)
                            .lines()
                            .toList());
        }
        assertThat(Stream.of(GroupAnswer.NO, GroupAnswer.YES, GroupAnswer.WAIT)
                        .map(ANSWER::encode)
                        .map(HexFormat.of()::formatHex))
                .containsExactly("00", "01", "02");
    }

    @Test
    void refusesAnUnknownAnswer() {
        assertThat(Stream.of(GroupAnswer.values()).map(each -> ANSWER.decode(ANSWER.encode(each))))
                .containsExactly(GroupAnswer.values());
        assertThatThrownBy(() -> ANSWER.decode(new byte[] {3})).isInstanceOf(IllegalArgumentException.class);
    }
}
