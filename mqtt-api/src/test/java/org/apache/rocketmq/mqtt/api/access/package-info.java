// SPDX-License-Identifier: Apache-2.0
/** Tests of tokens and the audit log. */
@NullMarked
package org.apache.rocketmq.mqtt.api.access;

import org.jspecify.annotations.NullMarked;
