// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** The store of mqtt-example/store. Like any plug-in, it is not on the class path of the build. */
public final class ExampleStore {

    public static final String NAME = "org.apache.rocketmq.mqtt.example.store.MemoryStore";
    public static final Path CLASSES = Path.of("../mqtt-example/store/target/classes");

    private ExampleStore() {}

    /** @param more more keys, as environment variables */
    static GatewayUnderTest gateway(Map<String, String> more) throws IOException {
        Map<String, String> keys = new HashMap<>(more);
        keys.putIfAbsent("MQTT_STORE_CLASS", NAME);
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(
                new URLClassLoader(new URL[] {CLASSES.toUri().toURL()}, before));
        try {
            return GatewayUnderTest.beside("127.0.0.1:1", keys);
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
