// SPDX-License-Identifier: Apache-2.0
/** The requests with which the check of a cluster tries each server. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.broker.trial;

import org.jspecify.annotations.NullMarked;
