// SPDX-License-Identifier: Apache-2.0
/** What the clients of a run did and saw. Clients write it and checks read it, on the thread of the simulation. */
@NullMarked
package org.apache.rocketmq.mqtt.simulation.history;

import org.jspecify.annotations.NullMarked;
