// SPDX-License-Identifier: Apache-2.0
/** The messages that a client publishes, until they are stored and acknowledged. Begin at {@code PublishFlow}. */
@NullMarked
package org.apache.rocketmq.mqtt.cs.session.publish;

import org.jspecify.annotations.NullMarked;
