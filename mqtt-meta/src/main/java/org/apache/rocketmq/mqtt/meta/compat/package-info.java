// SPDX-License-Identifier: Apache-2.0
/** What a gateway does differently while members of an earlier release may be in the cluster. */
@NullMarked
package org.apache.rocketmq.mqtt.meta.compat;

import org.jspecify.annotations.NullMarked;
