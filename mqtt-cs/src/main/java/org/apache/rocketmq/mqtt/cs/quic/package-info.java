// SPDX-License-Identifier: Apache-2.0
/** QUIC as a transport: each connection becomes a channel like a TCP socket. Loaded only if a listener uses it. */
@NullMarked
package org.apache.rocketmq.mqtt.cs.quic;

import org.jspecify.annotations.NullMarked;
