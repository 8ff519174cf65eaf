// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.time.Duration;

/**
 * How clients get through a planned restart.
 *
 * @param willDelay how long the will of a client waits that a stopping gateway has disconnected
 * @param moveTimeout how long the session of a {@link FrontConnection} waits for its next gateway
 * @param movesAfterEachPacket for tests
 * @param stopTimeout after which a stopping process is killed; 0 if it is not known
 */
public record RestartSettings(
        Duration willDelay, Duration moveTimeout, boolean movesAfterEachPacket, Duration stopTimeout) {}
