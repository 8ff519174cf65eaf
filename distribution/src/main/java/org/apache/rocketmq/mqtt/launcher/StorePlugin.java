// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.nio.file.Files;
import org.apache.rocketmq.mqtt.common.port.Store;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.process.Launch;
import org.apache.rocketmq.mqtt.launcher.process.StartException;

/** Creates and starts the class in {@code storeClass}. */
public final class StorePlugin {
    private StorePlugin() {}

    /** @throws ConfigurationException if a gateway with these settings cannot use the class */
    public static Store create(Settings settings) {
        Store store = Plugin.load(settings.ownStore().orElseThrow(), Store.class);
        if (!settings.metadata().isInside() && !store.isShared()) {
            throw new ConfigurationException(
                    "storeClass: " + store.getClass().getName()
                            + " serves only one gateway (expected: no metaAddr or clusterNodes, or a store that gateways share)");
        }
        return store;
    }

    static Store start(Settings settings, Store.Context context) {
        Store store = create(settings);
        String name = "the store " + store.getClass().getName();
        Launch.step(name);
        try {
            Files.createDirectories(context.folder());
            store.start(context);
            return store;
        } catch (IOException | RuntimeException | LinkageError e) {
            try (store) { // a failure of close must not hide the reason
                throw StartException.unreachable(name + " does not start: " + e, e);
            }
        }
    }
}
