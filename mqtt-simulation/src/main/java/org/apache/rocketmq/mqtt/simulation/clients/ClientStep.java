// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import java.time.Duration;
import java.util.List;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;

/** An action of a client at its time. */
public record ClientStep(Duration at, Action action) implements Step {
    @Override
    public List<Step> simpler() {
        return action.simpler().stream()
                .<Step>map(simpler -> new ClientStep(at, simpler))
                .toList();
    }

    @Override
    public String toString() {
        return action.toString();
    }
}
