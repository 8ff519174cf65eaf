// SPDX-License-Identifier: Apache-2.0
/** TCP between simulated machines, as channels of Netty, and its faults. */
@NullMarked
package org.apache.rocketmq.mqtt.simulation.net;

import org.jspecify.annotations.NullMarked;
