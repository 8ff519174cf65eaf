// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.junit.jupiter.api.Test;

final class LmqMessageStoreTest {

    private static final QueueName A = new QueueName("%LMQ%a");
    private static final QueueName B = new QueueName("%LMQ%b");

    @Test
    void copiesForOtherQueuesHaveOtherKeys() {
        assertThat(DispatchLists.keyOfCopy("key", List.of(A)))
                .isEqualTo(DispatchLists.keyOfCopy("key", List.of(A)))
                .isNotEqualTo("key")
                .isNotEqualTo(DispatchLists.keyOfCopy("key", List.of(B)))
                .isNotEqualTo(DispatchLists.keyOfCopy("key", List.of(A, B)))
                .isNotEqualTo(DispatchLists.keyOfCopy("other", List.of(A)));
    }
}
