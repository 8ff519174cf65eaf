// SPDX-License-Identifier: Apache-2.0
/** The state of a gateway, and what it reports of its access control, its fronts and its system. */
@NullMarked
package org.apache.rocketmq.mqtt.launcher.reports;

import org.jspecify.annotations.NullMarked;
