// SPDX-License-Identifier: Apache-2.0
/** Members of the metadata: the real state, polls and expiry on a model of the Raft log. */
@NullMarked
package org.apache.rocketmq.mqtt.simulation.meta;

import org.jspecify.annotations.NullMarked;
