// SPDX-License-Identifier: Apache-2.0
/** Values that the packages of this module share, such as the problems and limits of brokers. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.internal;

import org.jspecify.annotations.NullMarked;
