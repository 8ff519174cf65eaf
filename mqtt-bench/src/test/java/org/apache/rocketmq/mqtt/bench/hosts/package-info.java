// SPDX-License-Identifier: Apache-2.0
@NullMarked
package org.apache.rocketmq.mqtt.bench.hosts;

import org.jspecify.annotations.NullMarked;
