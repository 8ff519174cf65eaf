// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;

/** The message key under which brokers find the events of a client. */
public final class ClientKey {

    private static final int MAX_LENGTH = 128;
    private static final int HASH_LENGTH = 32;

    private ClientKey() {}

    /** The local client id, or a hash if a key cannot contain it: RocketMQ separates keys by blanks. */
    public static String of(ClientId client) {
        String id = Tenant.local(client.value());
        boolean isKey = id.length() <= MAX_LENGTH && id.chars().allMatch(c -> c > ' ' && c < 0x7F);
        return isKey ? id : LmqNames.sha256(id).substring(0, HASH_LENGTH);
    }
}
