// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import org.apache.rocketmq.mqtt.common.model.Message;

/**
 * A retained message with its revision, on its way to another partition. With an empty payload, it is a recent removal.
 *
 * @param atMillis when it was created, according to its sender
 * @param epoch of the claim that published it; 0 if there was none
 * @param leftMillis until it is deleted; 0: never
 */
public record LeavingRetained(Message message, long atMillis, long epoch, long leftMillis) {}
