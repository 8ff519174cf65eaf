// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.link;

/** Why a link was closed, or one of its streams. */
enum LinkFailure {
    SECRET,
    TLS,
    /** A frame is invalid or unexpected. */
    PROTOCOL,
    /** No heartbeat has arrived, or the handshake took too long. */
    SILENT,
    /** Too many links had not completed the handshake. */
    CROWDED,
    /** A stream has exceeded the {@link BufferLimit} of the gateway. */
    OUT_OF_MEMORY
}
