// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.kit;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.junit.jupiter.api.Test;

/** The contract of a store whose gateway starts again. */
public abstract class RestartContract extends StoreContract {

    /** Closes the store, and starts a new object on the same data and routes. {@link #subject} then returns that. */
    protected abstract void restart() throws Exception;

    /** Whether messages outlive a restart. Log positions must do so in any case. */
    protected boolean isDurable() {
        return true;
    }

    @Test
    void resumesAtAPositionFromBeforeTheRestart() throws Exception {
        TopicFilter filter = new TopicFilter(root + "/a");
        join(subject.routes().add(filter));
        publish(root + "/a", "delivered");
        StartPoint from = join(subject.queues().startPoint(filter));
        join(subject.store().appendOnce(message(root + "/a", "original"), root, false, () -> true));

        restart();
        subject = subject();
        QueueFollower reader = resume(subject.queues().queueOf(filter), from);
        join(subject.store().appendOnce(message(root + "/a", "repeated"), root, true, () -> true));
        publish(root + "/a", "last");

        eventually().until(() -> reader.payloads().contains("last"));
        assertThat(reader.payloads()).containsExactly(isDurable() ? "original" : "repeated", "last");
    }
}
