// SPDX-License-Identifier: Apache-2.0
/**
 * What the gateway promises for wills, receipts and groups, as benchmarks and the simulation judge it. Each of them
 * gathers the facts in its own way, and has its own excuses for the faults that it causes.
 */
@NullMarked
package org.apache.rocketmq.mqtt.common.rules;

import org.jspecify.annotations.NullMarked;
