// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.apache.rocketmq.mqtt.launcher.MetaMain;
import org.apache.rocketmq.mqtt.launcher.config.MemberSettings;

/** Metadata members in this JVM. Tests that kill members use {@link MemberProcesses}. For one thread. */
final class MetaGroup implements AutoCloseable {

    static final String SECRET = "the secret of a test";

    private static final int PATIENCE_SECONDS = 60;

    private final List<MetaMain> members = new ArrayList<>();
    private final List<String> addresses = new ArrayList<>();
    private final Map<String, String> timing;

    private MetaGroup(Map<String, String> timing) {
        this.timing = Map.copyOf(timing);
    }

    /**
     * Starts members, and waits until they have a leader.
     *
     * @param timing keys for intervals, as environment variables for members and gateways
     */
    static MetaGroup start(Path folder, int size, Map<String, String> timing) throws IOException {
        MetaGroup group = new MetaGroup(timing);
        for (int i = 0; i < size; i++) {
            group.addresses.add(FreePorts.address());
        }
        try {
            for (String self : group.addresses) {
                group.add(folder.resolve("member-" + group.members.size()), self);
            }
            for (MetaMain member : group.members) {
                int port = member.adminAddress().getPort();
                await().atMost(PATIENCE_SECONDS, SECONDS)
                        .until(() -> AdminPage.get(port, "/readyz").status() == 200);
            }
            return group;
        } catch (RuntimeException e) {
            group.close();
            throw e;
        }
    }

    private void add(Path home, String self) {
        Map<String, String> environment = new HashMap<>(timing);
        environment.put("MQTT_CLUSTER_SECRET", SECRET);
        environment.put("MQTT_SELF_ADDRESS", self);
        environment.put("MQTT_MEMBERS_ADDRESS", String.join(",", addresses));
        environment.put("MQTT_META_EXPORTER_PORT", "0");
        members.add(MetaMain.start(MemberSettings.load(home.resolve("no-conf"), home, environment)));
    }

    /** Environment variables for a gateway that uses this group. */
    Map<String, String> keys() {
        return keys(addresses, timing);
    }

    static Map<String, String> keys(List<String> addresses, Map<String, String> timing) {
        Map<String, String> keys = new HashMap<>(timing);
        keys.put("MQTT_META_ADDR", String.join(",", addresses));
        keys.put("MQTT_CLUSTER_SECRET", SECRET);
        keys.put("MQTT_CS_RPC_PORT", "0");
        return keys;
    }

    @Override
    public void close() {
        members.forEach(MetaMain::close);
    }
}
