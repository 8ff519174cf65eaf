// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

/** A store of the user in place of RocketMQ. */
final class StoreKeys {
    private StoreKeys() {}

    static final KeySection STORE = new KeySection(ConfigFile.SERVICE, "Another store than RocketMQ");

    static final Key<String> CLASS = STORE.key("storeClass", "", Syntax.className())
            .describe("Your own store class, in a jar in `ext/`, instead of RocketMQ; see docs/guides/stores.md.");

    static final Key<String> PLUGIN_FILE = STORE.key("storePluginFile", "", Syntax.pathOrNone())
            .describe("Properties file for the class in `storeClass`.");
}
