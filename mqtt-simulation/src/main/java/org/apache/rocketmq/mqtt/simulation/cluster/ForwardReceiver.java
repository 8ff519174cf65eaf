// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.common.internal.ForwardTarget;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.jspecify.annotations.Nullable;

/** The HTTP service behind a forward. It accepts all messages, and sometimes answers late. */
public final class ForwardReceiver {
    private final RandomGenerator random;
    private final List<Message> received = new ArrayList<>();

    ForwardReceiver(World world) {
        random = world.random("forward receiver");
    }

    /** In the order of their arrival. */
    public List<Message> received() {
        return received;
    }

    ForwardTarget targetIn(SimProcess gateway) {
        return new ForwardTarget() {
            @Override
            public CompletionStage<List<Refused>> send(List<Item> messages, BooleanSupplier isWanted) {
                return gateway.host()
                        .delay(latency())
                        .thenCompose(arrived -> {
                            messages.forEach(item -> received.add(item.message()));
                            return gateway.host().delay(latency());
                        })
                        .thenApply(answered -> List.of());
            }

            @Override
            public @Nullable String problem() {
                return null;
            }

            @Override
            public void close() {
                // it has no connection
            }
        };
    }

    private Duration latency() {
        return Duration.ofMillis(1 + random.nextInt(random.nextInt(20) == 0 ? 1_500 : 10));
    }
}
