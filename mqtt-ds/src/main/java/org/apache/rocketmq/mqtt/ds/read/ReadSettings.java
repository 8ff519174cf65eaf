// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.time.Duration;

/**
 * The settings of the data server that concern reading. They are described there.
 *
 * @param dispatchTopic takes the messages of {@link OffsetFillers}
 * @param noticeTopic has the notices that gateways store for each other
 */
public record ReadSettings(String dispatchTopic, String noticeTopic, Duration pullHold, long windowMemory) {}
