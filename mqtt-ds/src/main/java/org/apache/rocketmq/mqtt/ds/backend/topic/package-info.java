// SPDX-License-Identifier: Apache-2.0
/** Decides which topics of backend services are read, and from which log positions on. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.backend.topic;

import org.jspecify.annotations.NullMarked;
