// SPDX-License-Identifier: Apache-2.0
/** The state of a client's publishes: its packet IDs, its acknowledgements and its permit. */
@NullMarked
package org.apache.rocketmq.mqtt.cs.session.publish;

import org.jspecify.annotations.NullMarked;
