// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.junit.jupiter.api.Test;

final class FrozenStateTest extends StateTestBase {

    private static long checksum(MetaState state) {
        try (FrozenState frozen = state.freeze()) {
            return frozen.checksum().orElseThrow();
        }
    }

    /** Members of different releases compare this value. */
    @Test
    void checksumOfAStateNeverChanges() {
        writer.claim("n1", "c", false, null);

        assertThat(checksum(state)).isEqualTo(9206867712516072864L);
    }

    @Test
    void laterEntriesDoNotChangeTheChecksum() {
        long before = checksum(state);
        try (FrozenState frozen = state.freeze()) {
            writer.claim("n1", "c", false, null);

            assertThat(frozen.checksum()).hasValue(before);
            assertThat(checksum(state)).isNotEqualTo(before);
        }
    }

    @Test
    void checksumCoversTheRowsAfterTheFirstPage() {
        for (String topic : List.of("a", "b", "c")) {
            Payload payload = Payload.of(new byte[600_000]);
            writer.done(
                    "n1",
                    new Command.PutRetained(new Message(new TopicName(topic), payload, Qos.AT_LEAST_ONCE, true, null)));
        }
        long complete = checksum(state);
        state.close();

        TableDump.deleteRow(temp.resolve("state"), "retained", "c");

        state = MetaState.open(temp.resolve("state"));
        assertThat(checksum(state)).isNotEqualTo(complete);
    }

    @Test
    void closedStateHasNoChecksum() {
        try (FrozenState frozen = state.freeze()) {
            state.close();

            assertThat(frozen.checksum()).isEmpty();
        }
    }
}
