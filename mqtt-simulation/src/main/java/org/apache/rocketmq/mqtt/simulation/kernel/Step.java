// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

import java.time.Duration;
import java.util.List;

/** A fault or an action of a client, as plain data. It is valid without the other steps, and prints as one line. */
public interface Step {
    Duration at();

    /** Milder forms of this step, the mildest first. Repeating this must end with an empty list. */
    default List<Step> simpler() {
        return List.of();
    }
}
