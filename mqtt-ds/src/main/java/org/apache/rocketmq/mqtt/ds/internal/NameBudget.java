// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.internal;

/**
 * The setting for brokers that keep the name of each light queue in their heap.
 *
 * @param names 0 for no limit
 * @param isDefault whether the operator has not set the key, so that an existing installation may not get this budget
 */
public record NameBudget(int names, boolean isDefault) {

    public static final String KEY = "maxRocksDbLightQueues";

    public static final NameBudget NONE = new NameBudget(0, false);

    public NameBudget {
        if (names < 0) {
            throw new IllegalArgumentException(KEY + ": " + names + " (expected: >= 0)");
        }
    }
}
