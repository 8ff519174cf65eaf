// SPDX-License-Identifier: Apache-2.0
/** What the clients of TLS in several modules have in common. */
@NullMarked
package org.apache.rocketmq.mqtt.common.internal.tls;

import org.jspecify.annotations.NullMarked;
