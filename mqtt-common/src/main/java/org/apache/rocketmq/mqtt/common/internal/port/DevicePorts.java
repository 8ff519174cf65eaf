// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;

/** What the gateway offers beyond MQTT. */
public record DevicePorts(
        Delays delays,
        Receipts receipts,
        Replays replays,
        ReplyProofs replies,
        Quotas quotas,
        TopicAdmission topics,
        BacklogLimits backlogs,
        Tenants tenants) {
    private static final Unavailable MISSING = new Unavailable("a gateway that serves clients");

    /** Refuses everything; for the warm-up. */
    public static final DevicePorts NONE = new DevicePorts(MISSING, MISSING, MISSING, ReplyProofs.local());

    /** Without quotas, limits for backlogs and tenants. */
    public DevicePorts(Delays delays, Receipts receipts, Replays replays, ReplyProofs replies) {
        this(delays, receipts, replays, replies, MISSING, TopicAdmission.ALL, BacklogLimits.NONE, Tenants.none());
    }
}
