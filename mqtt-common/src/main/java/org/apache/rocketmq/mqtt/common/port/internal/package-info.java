// SPDX-License-Identifier: Apache-2.0
/** Types that ports name for the modules. Plug-ins must not use them: they can change with each release. */
@NullMarked
package org.apache.rocketmq.mqtt.common.port.internal;

import org.jspecify.annotations.NullMarked;
