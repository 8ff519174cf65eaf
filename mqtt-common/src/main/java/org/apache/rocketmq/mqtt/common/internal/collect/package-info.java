// SPDX-License-Identifier: Apache-2.0
/** Collections for all modules, also for the values of the model. */
@NullMarked
package org.apache.rocketmq.mqtt.common.internal.collect;

import org.jspecify.annotations.NullMarked;
