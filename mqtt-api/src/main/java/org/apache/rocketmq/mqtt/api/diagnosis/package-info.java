// SPDX-License-Identifier: Apache-2.0
/** Finds out why a client received a message, or did not. */
@NullMarked
package org.apache.rocketmq.mqtt.api.diagnosis;

import org.jspecify.annotations.NullMarked;
