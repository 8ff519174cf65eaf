// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.cluster;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.cs.front.FrontSettings;
import org.apache.rocketmq.mqtt.launcher.config.FrontProcessSettings;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.meta.MetaGroup;

/** Configures the processes of a cluster through the launcher's own reader, so that all other keys have their defaults. */
final class ClusterKeys {
    static final int MQTT_PORT = 1883;
    static final int AMQP_PORT = 5672;

    private static final int LINK_PORT = 7002;
    private static final Path NO_FILES = Path.of("no-such-folder");
    private static final String SECRET = "only-for-the-simulation";
    private static final int MEMORY_BYTES = 64 << 20;

    private final Map<String, String> shared = new TreeMap<>();

    ClusterKeys(Variant variant) {
        set(shared, "openTopics", "a,b");
        set(shared, "auth", "anonymous");
        set(shared, "frontSecret", SECRET);
        set(shared, "flapConnects", 0);
        // The defaults of these keys depend on the real JVM.
        set(shared, "nettyWorkerThreadNum", 2);
        set(shared, "maxConn", 500);
        set(shared, "overloadHeapPercent", 0);
        set(shared, "overloadDirectMemoryPercent", 0);
        set(shared, "windowMemoryBytes", MEMORY_BYTES);
        set(shared, "pendingMemoryBytes", 2 * MEMORY_BYTES);
        set(shared, "maxUnansweredBytesOfNode", MEMORY_BYTES);
        variant.keys().forEach((key, value) -> {
            if (!Variant.OWN_KEYS.contains(key) && !Age.isKey(key)) {
                set(shared, key, value);
            }
        });
    }

    Settings ofGateway(Machine machine, String nameServer, List<MetaGroup> groups) {
        Map<String, String> own = new TreeMap<>(shared);
        set(own, "NAMESRV_ADDR", nameServer);
        List<String> members = groups.stream()
                .map(group -> String.join(",", group.addresses()))
                .toList();
        if (groups.get(0).addresses().size() > 1) {
            set(own, "metaAddr", members.get(0));
            set(own, "metaGroups", String.join(";", members.subList(1, members.size())));
            set(own, "clusterSecret", SECRET);
            set(own, "peerAddress", machine.ip().getHostAddress());
        }
        set(own, "nodeName", machine.name());
        set(own, "frontLinkPort", LINK_PORT);
        set(own, "amqpPort", AMQP_PORT);
        return Settings.load(NO_FILES, NO_FILES, own);
    }

    FrontSettings ofFront(List<Machine> gateways) {
        Map<String, String> own = new TreeMap<>(shared);
        set(
                own,
                "frontGateways",
                gateways.stream()
                        .map(each -> each.ip().getHostAddress() + ":" + LINK_PORT)
                        .collect(Collectors.joining(",")));
        return FrontProcessSettings.load(NO_FILES, NO_FILES, own).front();
    }

    MetaSettings.Timing ofMembers() {
        return Settings.load(NO_FILES, NO_FILES, shared).metadata().own().timing();
    }

    private static void set(Map<String, String> environment, String key, Object value) {
        environment.put(
                "MQTT_" + key.replaceAll("([a-z0-9])([A-Z])", "$1_$2").toUpperCase(Locale.ROOT), value.toString());
    }
}
