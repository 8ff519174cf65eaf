// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.apache.rocketmq.mqtt.launcher.MetaMain;

/** A metadata member in its own process, for tests that kill, pause or stop it.  */
final class MemberProcess extends PartProcess {

    /**
     * @param self {@code host:port}, address of this member
     * @param more keys, as environment variables
     */
    MemberProcess(Path home, String self, List<String> members, Map<String, String> more) throws IOException {
        this(home, self, members, more, FreePorts.one());
    }

    private MemberProcess(Path home, String self, List<String> members, Map<String, String> more, int adminPort)
            throws IOException {
        super(MetaMain.class, home, adminPort, keys(self, members, more, adminPort));
    }

    private static Map<String, String> keys(
            String self, List<String> members, Map<String, String> more, int adminPort) {
        Map<String, String> environment = new HashMap<>(Map.of(
                "MQTT_CLUSTER_SECRET",
                MetaGroup.SECRET,
                "MQTT_SELF_ADDRESS",
                self,
                "MQTT_MEMBERS_ADDRESS",
                String.join(",", members),
                "MQTT_META_EXPORTER_PORT",
                Integer.toString(adminPort)));
        environment.putAll(more);
        return environment;
    }

    /** Whether it knows a leader. */
    boolean isReady() throws IOException, InterruptedException {
        return page("/readyz").status() == 200;
    }

    /** Whether it is the leader. */
    boolean isLeader() throws IOException, InterruptedException {
        return page("/status").text().contains("role=LEADER");
    }
}
