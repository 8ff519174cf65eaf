// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

/** How the clients and processes of a cluster reach each other. */
enum Wiring {
    /** Names lead to the processes themselves. */
    DIRECT,
    /** Through links that can be cut and slowed. */
    PROXIED,
    /** The same, but MQTT clients connect to a front, which uses the links of clients to gateways. */
    FRONT
}
