// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

/**
 * An entry of a light queue at one broker. If the queue still ends with it, and a session has passed it, no message
 * waits for that session.
 *
 * @param logGeneration the offset is valid only in this generation of the broker's log
 * @param position log position of the entry's last message
 */
public record KnownEntry(long logGeneration, long offset, long position) {}
