// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.packaged;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A gateway that is killed again and again must not fill the disk. */
@Tag("slow")
@Tag("packaged")
final class TemporaryFilesTest {

    @Test
    void aRunningGatewayHasNoTemporaryFiles(@TempDir Path home, @TempDir Path temporary) throws Exception {
        PackagedGateway usual = PackagedGateway.in(home);
        Map<String, String> environment = new HashMap<>(usual.environment());
        environment.put("MQTT_JAVA_OPTS", "-Xshare:auto -Djava.io.tmpdir=" + temporary);
        PackagedGateway gateway = new PackagedGateway(home, usual.mqttPort(), environment);
        try {
            gateway.start();
            gateway.publish();

            assertThat(temporary).isEmptyDirectory();
        } finally {
            gateway.kill();
        }
    }
}
