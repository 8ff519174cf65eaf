// SPDX-License-Identifier: Apache-2.0
/** What the settings, and so plug-ins, see of shared subscriptions. The groups themselves are in {@code cs.group}. */
@NullMarked
package org.apache.rocketmq.mqtt.cs.share;

import org.jspecify.annotations.NullMarked;
