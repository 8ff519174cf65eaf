// SPDX-License-Identifier: Apache-2.0
/** Types that the modules share. Plug-ins must not use them: they can change with each release. */
@NullMarked
package org.apache.rocketmq.mqtt.common.internal;

import org.jspecify.annotations.NullMarked;
