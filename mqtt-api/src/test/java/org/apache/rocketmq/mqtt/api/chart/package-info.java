// SPDX-License-Identifier: Apache-2.0
/** Tests of the charts. */
@NullMarked
package org.apache.rocketmq.mqtt.api.chart;

import org.jspecify.annotations.NullMarked;
