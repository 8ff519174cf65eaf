// SPDX-License-Identifier: Apache-2.0
/** Copies the backlogs of absent clients before brokers delete them, so that messages wait as long as their session. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.carry;

import org.jspecify.annotations.NullMarked;
