// SPDX-License-Identifier: Apache-2.0
/** Tests for each statement of MQTT 3.1.1 and 5.0. docs/reference/conformance.md and docs/reference/conformance-5.md list them. */
@NullMarked
package org.apache.rocketmq.mqtt.cs.conformance;

import org.jspecify.annotations.NullMarked;
