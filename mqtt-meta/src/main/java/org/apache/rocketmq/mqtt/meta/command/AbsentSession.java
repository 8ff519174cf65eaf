// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.jspecify.annotations.Nullable;

/**
 * The stored session of a client without a connection, on its way to another partition.
 *
 * @param epoch of its last claim
 * @param firstEpoch of its last CONNECT if the connection has moved since; otherwise 0
 * @param absentMillis time since the claim has ended; the clocks of two partitions differ
 */
public record AbsentSession(
        long epoch,
        long firstEpoch,
        long absentMillis,
        long expirySeconds,
        @Nullable Person holder,
        SessionState state) {}
