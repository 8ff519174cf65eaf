// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.jspecify.annotations.Nullable;

/** The claims of MQTT 3.1.1: a session is clean, or is kept as long as the store keeps sessions. */
public final class Claims {

    private Claims() {}

    public static ClaimRequest of(ClientId client, boolean clean, @Nullable Will will) {
        return of(client, clean, will, Map.of());
    }

    public static ClaimRequest of(
            ClientId client, boolean clean, @Nullable Will will, Map<QueueName, StartPoint> positions) {
        return new ClaimRequest(client, clean, clean ? 0 : ClaimRequest.LONGEST, will, positions);
    }
}
