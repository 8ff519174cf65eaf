// SPDX-License-Identifier: Apache-2.0
/** Publishing messages, and finding those that are stored, retained, delayed or dead. */
@NullMarked
package org.apache.rocketmq.mqtt.api.resource.messages;

import org.jspecify.annotations.NullMarked;
