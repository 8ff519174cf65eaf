// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.LightQueues;

/** Lets the store prepare a {@link LightQueues#resume} while its session still waits for the brokers. Any thread. */
public interface ExpectedResumes {

    static ExpectedResumes of(LightQueues queues) {
        return queues instanceof ExpectedResumes own ? own : (queue, known) -> false;
    }

    /**
     * The resume need not follow, and gives the same result without this call.
     *
     * @return false if the store prepares no further queues now
     */
    boolean expectResume(QueueName queue, Map<String, KnownEntry> known);
}
