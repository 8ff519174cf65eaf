// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OwnNameTest {

    @Test
    void waitsUntilTheNameLeadsToThisHostAndGivesEachReasonOnce() {
        Deque<String> answers = new ArrayDeque<>(List.of("", "", "192.0.2.1", "192.0.2.1", "127.0.0.1"));
        List<String> reasons = new ArrayList<>();

        new OwnName(
                        "meta-0.test:8081",
                        name -> Stream.ofNullable(Network.addressOf(answers.element()))
                                .toList())
                .await(answers::remove, reasons::add);

        assertThat(answers).containsExactly("127.0.0.1");
        assertThat(reasons)
                .containsExactly(
                        "the name meta-0.test of this member has no address (expected: an address of this host)",
                        "the name meta-0.test of this member leads to 192.0.2.1 (expected: an address of this host)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.1:8081", "[2001:db8::1]:8081"})
    void doesNotWaitForAnIpAddress(String self) {
        assertThat(new OwnName(self, name -> List.of()).obstacle()).isEmpty();
    }
}
