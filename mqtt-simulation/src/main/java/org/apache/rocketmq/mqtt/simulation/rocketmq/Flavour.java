// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

/** The release of RocketMQ that a model follows. */
public enum Flavour {
    V4_9("V4_9_7"),
    /** Like {@link #V5}, but a question for the end of a light queue creates it. */
    V5_3("V5_3_1"),
    V5("V5_5_0"),
    /** Refuses a read by log position with a wrong topic. */
    V5_5_1("V5_5_1"),
    /** The release after that, with access control: it also refuses such a read without a topic. */
    NEXT("V5_5_2");

    final String version;

    Flavour(String version) {
        this.version = version;
    }

    boolean isAtLeast(Flavour other) {
        return compareTo(other) >= 0;
    }
}
