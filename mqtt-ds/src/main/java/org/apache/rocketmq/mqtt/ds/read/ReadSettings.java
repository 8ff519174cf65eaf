// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.time.Duration;

/**
 * The settings of the data server that concern reading. They are described there.
 *
 * @param dispatchTopic takes the messages of {@link OffsetFillers}
 */
public record ReadSettings(String dispatchTopic, Duration pullHold, long windowMemory) {}
