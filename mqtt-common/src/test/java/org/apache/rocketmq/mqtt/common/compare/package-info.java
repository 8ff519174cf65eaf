// SPDX-License-Identifier: Apache-2.0
/**
 * Runs generated client programs on a gateway and on mosquitto, and compares what the clients receive. The tests and
 * mqtt-bench both use it; {@link Campaign} is the entry. See docs/reference/differences.md.
 */
@NullMarked
package org.apache.rocketmq.mqtt.common.compare;

import org.jspecify.annotations.NullMarked;
