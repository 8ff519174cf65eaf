// SPDX-License-Identifier: Apache-2.0
@NullMarked
package org.apache.rocketmq.mqtt.api.cluster;

import org.jspecify.annotations.NullMarked;
