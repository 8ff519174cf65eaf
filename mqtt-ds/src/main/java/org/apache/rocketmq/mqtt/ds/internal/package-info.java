// SPDX-License-Identifier: Apache-2.0
/** Problems and limits of brokers.  */
@NullMarked
package org.apache.rocketmq.mqtt.ds.internal;

import org.jspecify.annotations.NullMarked;
