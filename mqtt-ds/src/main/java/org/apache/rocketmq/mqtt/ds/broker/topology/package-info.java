// SPDX-License-Identifier: Apache-2.0
/** Which clusters, masters and slaves the name servers list, and which of them are used. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.broker.topology;

import org.jspecify.annotations.NullMarked;
