// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

/** @param kind stays the same while a plan shrinks */
public record Finding(String kind, String sentence) {
    @Override
    public String toString() {
        return kind + ": " + sentence;
    }
}
