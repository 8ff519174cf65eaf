// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterNodeTest {

    private final ScheduledExecutorService thread = Host.system().newThread("test-node");
    private final CountDownLatch surveyBegun = new CountDownLatch(1);

    @Test
    void aSurveyThatTheStopCutsShortIsNoLossOfTheMajority(@TempDir Path home) throws InterruptedException {
        Settings settings = Settings.load(
                home.resolve("none"),
                home,
                Map.of(
                        "MQTT_AUTH", "anonymous",
                        "MQTT_BIND_ADDRESS", "127.0.0.1",
                        "MQTT_CLUSTER_NODES", "127.0.0.1:31001,127.0.0.1:31002,127.0.0.1:31003",
                        "MQTT_CLUSTER_SECRET", "5d1c7e09b3a2486f9e4d0c8b7a6f3e21"));
        AtomicBoolean hasGivenUp = new AtomicBoolean();

        try (ClusterNode node =
                new ClusterNode(settings, settings.metadata().nodes().orElseThrow(), hostWithoutAnswers())) {
            node.whenMajorityIsGone(() -> hasGivenUp.set(true));
            assertThat(surveyBegun.await(1, TimeUnit.MINUTES)).isTrue();
        }

        assertThat(thread.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        assertThat(hasGivenUp).isFalse();
    }

    /** Its pools run nothing, so a survey sends no request, and waits. */
    private Host hostWithoutAnswers() {
        ExecutorService idle = new ScheduledThreadPoolExecutor(0) {
            @Override
            public void execute(Runnable request) {
                surveyBegun.countDown();
            }
        };
        return (Host) Proxy.newProxyInstance(
                Host.class.getClassLoader(),
                new Class<?>[] {Host.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "newScheduler" -> new ThreadScheduler(thread);
                    case "newPool" -> idle;
                    default -> method.invoke(Host.system(), arguments);
                });
    }
}
