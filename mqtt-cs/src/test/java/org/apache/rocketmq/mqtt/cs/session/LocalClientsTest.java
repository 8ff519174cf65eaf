// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.Test;

final class LocalClientsTest {

    @Test
    void clientsThatWaitForTheBrokerDoNotHoldUpADrain() {
        try (TestGateway gateway = new TestGateway(TestSettings.defaults().with(s -> s.drainPerSecond = 10))) {
            gateway.fakes.appends.shut();
            List<TestClient> idle = new ArrayList<>();
            for (int number = 0; number < 5; number++) {
                idle.add(gateway.connect(number + "-idle"));
                gateway.connect(number + "-busy").send(publish("a", "1", 1, 1));
            }

            gateway.operations().drain(() -> idle.stream().anyMatch(TestClient::isOpen));
            for (int batch = 0; batch < 10; batch++) {
                gateway.pass(Duration.ofMillis(100));
            }

            assertThat(idle).noneMatch(TestClient::isOpen);
        }
    }

    /** Groups own sessions too, and end only with their members. */
    @Test
    void sharedGroupsDoNotHoldUpADrain() {
        try (TestGateway gateway = new TestGateway(TestSettings.defaults().with(s -> s.drainPerSecond = 10))) {
            List<TestClient> workers = List.of(gateway.connect("one"), gateway.connect("two"));
            for (int group = 0; group < 20; group++) {
                for (TestClient worker : workers) {
                    worker.subscribe("$share/g" + group + "/jobs", 0);
                }
            }

            gateway.operations().drain(() -> workers.stream().anyMatch(TestClient::isOpen));
            gateway.pass(Duration.ofMillis(100));

            assertThat(workers).noneMatch(TestClient::isOpen);
        }
    }
}
