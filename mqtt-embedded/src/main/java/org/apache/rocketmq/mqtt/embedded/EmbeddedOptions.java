// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * Options of an {@link EmbeddedRocketMq}.
 *
 * @param dataFolder folder for all data; created if it is missing
 * @param nameServerPort TCP port of the name server on 127.0.0.1; 0: a free port
 * @param brokerPort TCP port of the broker on 127.0.0.1; 0: a free port. The broker also uses the port two below
 * @param properties properties as in {@code broker.conf}. The start fails if a name or value is wrong
 */
public record EmbeddedOptions(
        Path dataFolder, int nameServerPort, int brokerPort, String brokerName, Map<String, String> properties) {

    public EmbeddedOptions {
        requirePort("nameServerPort", nameServerPort, 0);
        requirePort("brokerPort", brokerPort, 3);
        if (brokerName.isBlank()) {
            throw new IllegalArgumentException("brokerName: blank (expected: a name)");
        }
        properties = Map.copyOf(properties);
    }

    /** Free ports, and the broker name "broker-a". */
    public static EmbeddedOptions in(Path dataFolder) {
        return new EmbeddedOptions(dataFolder, 0, 0, "broker-a", Map.of());
    }

    public EmbeddedOptions withBrokerName(String newBrokerName) {
        return new EmbeddedOptions(dataFolder, nameServerPort, brokerPort, newBrokerName, properties);
    }

    public EmbeddedOptions withProperty(String name, String value) {
        Map<String, String> all = new TreeMap<>(properties);
        all.put(name, value);
        return new EmbeddedOptions(dataFolder, nameServerPort, brokerPort, brokerName, all);
    }

    private static void requirePort(String name, int port, int lowest) {
        if (port != 0 && (port < lowest || port > 65535)) {
            throw new IllegalArgumentException(
                    name + ": " + port + " (expected: 0 for a free one, or " + Math.max(1, lowest) + " to 65535)");
        }
    }
}
