// SPDX-License-Identifier: Apache-2.0
/** The steps of a publish that come before any store, and what stores of plug-ins need. */
@NullMarked
package org.apache.rocketmq.mqtt.common.internal.store;

import org.jspecify.annotations.NullMarked;
