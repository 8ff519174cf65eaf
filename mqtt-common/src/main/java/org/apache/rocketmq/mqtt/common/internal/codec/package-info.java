// SPDX-License-Identifier: Apache-2.0
/** Values as bytes and as text. */
@NullMarked
package org.apache.rocketmq.mqtt.common.internal.codec;

import org.jspecify.annotations.NullMarked;
