// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.diagnosis;

import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;

/** A client that is connected or has a stored session. Its progress must be read before the evidence. */
public record KnownClient(ClientDirectory.Entry entry, Progress progress) {

    ClientId id() {
        return entry.client();
    }
}
