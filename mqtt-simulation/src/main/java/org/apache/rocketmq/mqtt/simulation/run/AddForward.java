// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.Forward;
import org.apache.rocketmq.mqtt.common.internal.Forwarding;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;

/**
 * An operator adds a forward, with the calls of the REST API.
 *
 * @param silence the receiver answers no request until that long after the step
 */
record AddForward(Duration at, Duration silence) implements Step {
    private static final Duration CHECK = Duration.ofMillis(200);
    private static final TopicFilter FILTER = new TopicFilter("a/x/#");
    private static final int BATCH_SIZE = 3;

    AddForward(Duration at) {
        this(at, Duration.ZERO);
    }

    void perform(Cluster cluster, History history) {
        ForwardReceiver receiver = new ForwardReceiver(cluster.world(), history, FILTER, silence);
        cluster.forwardTo(receiver::targetIn);
        cluster.gateway(0).tell(gateway -> {
            CompletionStage<Void> unused = gateway.devices()
                    .forwards()
                    .put(version -> new Forward(
                            "all",
                            URI.create("http://receiver.invalid/"),
                            List.of(FILTER),
                            BATCH_SIZE,
                            "",
                            "",
                            version))
                    .thenRun(() -> awaitRunning(cluster, receiver));
        });
    }

    private static void awaitRunning(Cluster cluster, ForwardReceiver receiver) {
        if (receiver.isGranted()) {
            return;
        }
        for (int i = 0; i < Cluster.GATEWAYS; i++) {
            cluster.gateway(i).tell(gateway -> {
                Forwarding forwarding = gateway.devices().forwarding().get();
                CompletionStage<Void> unused = forwarding
                        .reload()
                        .thenCompose(loaded -> forwarding.running())
                        .thenAccept(running -> running.forEach(forward -> receiver.grant()));
            });
        }
        cluster.world().after(CHECK, () -> awaitRunning(cluster, receiver));
    }

    @Override
    public String toString() {
        return "an operator adds a forward for " + FILTER;
    }
}
