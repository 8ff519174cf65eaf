// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

/** What the gateway notices of a client. Of several in one period, the last in this order counts. */
public enum LinkActivity {
    /** The link may be dead. */
    NONE,
    /** Bytes have arrived. In the middle of a packet, a client can send neither a ping nor an acknowledgement. */
    SENDING,
    /** A whole packet has arrived. */
    PACKET,
    /** A socket that was full has taken further bytes, so the client receives what was written earlier. */
    READING
}
