// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.host;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;

/** A random text that all gateways know. The first one that needs it stores it for the cluster. */
public final class SharedSecret {

    private SharedSecret() {}

    /** @param prefix of its bookmarks */
    public static CompletionStage<String> load(Bookmarks bookmarks, String prefix, Host host) {
        RandomGenerator random = host.secrets();
        String high = prefix + "high";
        String low = prefix + "low";
        return bookmarks
                .saveIf(
                        Map.of(high, -1L),
                        new TreeMap<>(
                                Map.of(high, random.nextLong(Long.MAX_VALUE), low, random.nextLong(Long.MAX_VALUE))))
                .thenCompose(isFirst -> bookmarks.load(prefix))
                .thenApply(stored -> Objects.requireNonNull(stored.get(high)) + " " + stored.get(low));
    }
}
