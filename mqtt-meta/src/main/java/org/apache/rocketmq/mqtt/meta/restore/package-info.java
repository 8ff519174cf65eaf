// SPDX-License-Identifier: Apache-2.0
/** Carries the removals of users, tokens and operators from the metadata that a restore replaces into the restored one. */
@NullMarked
package org.apache.rocketmq.mqtt.meta.restore;

import org.jspecify.annotations.NullMarked;
