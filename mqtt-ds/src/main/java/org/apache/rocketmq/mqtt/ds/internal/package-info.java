// SPDX-License-Identifier: Apache-2.0
/** Problems and limits of brokers. Plug-ins must not use it: it can change with each release. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.internal;

import org.jspecify.annotations.NullMarked;
