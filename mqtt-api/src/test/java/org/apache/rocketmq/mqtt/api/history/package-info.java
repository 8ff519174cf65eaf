// SPDX-License-Identifier: Apache-2.0
/** Tests of what a gateway remembers. */
@NullMarked
package org.apache.rocketmq.mqtt.api.history;

import org.jspecify.annotations.NullMarked;
