// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.health;

/**
 * The results of a master that mean nothing if they happen once.
 *
 * @param refusals sends that it rejected as busy, or failed to store
 * @param timeouts other requests without an answer
 * @param lateSends messages that it stored slowly
 * @param unreplicated messages that it stored, and no slave confirmed
 */
public record Symptoms(Streak refusals, Streak timeouts, Streak lateSends, Streak unreplicated) {

    public Symptoms() {
        this(new Streak(), new Streak(), new Streak(), new Streak());
    }
}
