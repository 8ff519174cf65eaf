// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

/**
 * A connection that did not get a session.
 *
 * @param client as received; empty if the connection ended before its CONNECT was understood
 * @param address IP address
 * @param detail more about the reason; may be empty. Never has a user name or password, which can be a secret token
 */
public record RefusedConnection(String client, String address, RefusalReason reason, String detail) {}
