// SPDX-License-Identifier: Apache-2.0
/** Reads each light queue once for all its subscribers on this gateway. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.read;

import org.jspecify.annotations.NullMarked;
