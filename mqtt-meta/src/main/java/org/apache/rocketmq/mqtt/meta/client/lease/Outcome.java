// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.lease;

import org.apache.rocketmq.mqtt.meta.command.Result;

/**
 * The result of a command.
 *
 * @param revision revision of the routes after the command
 */
public record Outcome(Result result, long revision) {}
