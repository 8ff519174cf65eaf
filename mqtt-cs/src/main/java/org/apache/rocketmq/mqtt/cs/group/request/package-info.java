// SPDX-License-Identifier: Apache-2.0
/** What a member asks the holder of a queue, and the answers of a holder. */
@NullMarked
package org.apache.rocketmq.mqtt.cs.group.request;

import org.jspecify.annotations.NullMarked;
