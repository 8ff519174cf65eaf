// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.packaged;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("packaged")
final class DeadBrokerTest {
    @Test
    void aSecondStartReplacesOnlyTheEmbeddedRocketMq(@TempDir Path home) throws Exception {
        PackagedGateway gateway = PackagedGateway.in(home);
        try {
            gateway.start();
            ProcessHandle running = gateway.process("gateway");
            ProcessHandle broker = gateway.process("embedded");
            broker.destroyForcibly();
            broker.onExit().join();

            gateway.start();

            assertThat(gateway.process("gateway")).isEqualTo(running);
            assertThat(gateway.process("embedded").isAlive()).isTrue();
            gateway.publish();
        } finally {
            gateway.kill();
        }
    }
}
