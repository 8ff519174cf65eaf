// SPDX-License-Identifier: Apache-2.0
/** What a gateway tells about itself and its configuration. The launcher provides it. */
@NullMarked
package org.apache.rocketmq.mqtt.api.report;

import org.jspecify.annotations.NullMarked;
