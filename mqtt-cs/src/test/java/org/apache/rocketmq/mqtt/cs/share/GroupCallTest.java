// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup.Reason;
import org.apache.rocketmq.mqtt.cs.share.GroupCall.Answer;
import org.apache.rocketmq.mqtt.cs.share.GroupCall.Entry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class GroupCallTest {

    private static final GroupName GROUP = new GroupName("ünit", new TopicFilter("a/+/#"));
    private static final Entry ENTRY = new Entry(1L << 40, 65_535, Qos.EXACTLY_ONCE, "broker-a", -64, 1L << 50, null);
    private static final Message MESSAGE =
            new Message(new TopicName("a/ü"), Payload.ofUtf8("content"), Qos.AT_LEAST_ONCE, true, new ClientId("c"));
    private static final PublishProperties PROPERTIES = new PublishProperties(
            true,
            1_700_000_000_000L,
            "text/plain",
            new TopicName("answer"),
            Payload.ofUtf8("request 7"),
            List.of(new UserProperty("a", "1"), new UserProperty("a", "")));

    static Stream<GroupCall> calls() {
        return Stream.of(
                new GroupCall.Members(GROUP, -3, List.of()),
                new GroupCall.Members(
                        GROUP,
                        3,
                        List.of(
                                new GroupCall.Member(1, Qos.AT_LEAST_ONCE, 32, true, OrderBy.NONE, false),
                                new GroupCall.Member(2, Qos.AT_MOST_ONCE, 1, false, new OrderBy("vehicle"), true))),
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
        return new Entry(3, 4, Qos.AT_LEAST_ONCE, "b", 5, 6, message);
    }

    @ParameterizedTest
    @MethodSource("calls")
    void decodesWhatItEncodes(GroupCall call) {
        assertThat(GroupCall.decode(call.encode())).usingRecursiveComparison().isEqualTo(call);
    }

    @ParameterizedTest
    @MethodSource("calls")
    void refusesMissingAndAdditionalBytes(GroupCall call) {
        byte[] whole = call.encode().bytes();
        for (int length = 0; length < whole.length; length++) {
            Payload part = Payload.of(Arrays.copyOf(whole, length));
            assertThatThrownBy(() -> GroupCall.decode(part))
                    .as("%d of %d bytes", length, whole.length)
                    .isInstanceOf(IllegalArgumentException.class);
        }
        Payload more = Payload.of(Arrays.copyOf(whole, whole.length + 1));
        assertThatThrownBy(() -> GroupCall.decode(more)).hasMessage("1 bytes after the request (expected: none)");
    }

    @Test
    void refusesAnUnknownAnswer() {
        assertThat(Stream.of(GroupAnswer.values()).map(each -> GroupAnswer.decode(each.encode())))
                .containsExactly(GroupAnswer.values());
        assertThatThrownBy(() -> GroupAnswer.decode(Payload.of(new byte[] {3})))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
