// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource;

/** Figures as the API shows them. */
public final class Numbers {

    private Numbers() {}

    /** With three decimals. */
    public static double rounded(double value) {
        return Math.round(value * 1_000) / 1_000.0;
    }
}
