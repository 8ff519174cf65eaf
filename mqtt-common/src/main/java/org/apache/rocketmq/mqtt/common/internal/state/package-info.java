// SPDX-License-Identifier: Apache-2.0
/** What sessions and forwards store, and its encoding. */
@NullMarked
package org.apache.rocketmq.mqtt.common.internal.state;

import org.jspecify.annotations.NullMarked;
