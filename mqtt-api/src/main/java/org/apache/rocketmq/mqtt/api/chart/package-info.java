// SPDX-License-Identifier: Apache-2.0
/** The figures of the cluster over time. Each gateway records those of all gateways, so they outlast any of them. */
@NullMarked
package org.apache.rocketmq.mqtt.api.chart;

import org.jspecify.annotations.NullMarked;
