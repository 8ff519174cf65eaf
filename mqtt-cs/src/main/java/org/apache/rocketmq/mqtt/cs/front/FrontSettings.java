// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import java.util.List;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.link.LinkSecurity;

/**
 * Settings of a front.
 *
 * @param clients the front uses its listeners, event loops, limits of connections, connect time-out and packet size
 * @param gateways {@code host:port} of their link ports; every address of a name counts
 */
public record FrontSettings(ConnectSettings clients, List<String> gateways, LinkSecurity security) {}
