// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Map;
import org.apache.rocketmq.mqtt.launcher.config.Settings;

/**
 * A jar of {@code distribution/src/test/former/record-plugins.sh}. Until it is closed, gateways that the thread starts find
 * its classes, like those of a jar in {@code ext/}.
 */
final class RecordedJar implements AutoCloseable {

    private final ClassLoader before = Thread.currentThread().getContextClassLoader();
    private final URLClassLoader loader;

    RecordedJar(String name) throws IOException {
        URL jar = Path.of("src/test/resources/former", name).toUri().toURL();
        loader = new URLClassLoader(new URL[] {jar}, before);
        Thread.currentThread().setContextClassLoader(loader);
    }

    /** @param more more keys, as environment variables */
    Gateway start(Path home, Map<String, String> more) {
        return Gateway.start(Settings.load(home.resolve("conf"), home, TestEnvironment.ofGateway(more)));
    }

    Class<?> load(String className) throws ClassNotFoundException {
        return loader.loadClass(className);
    }

    @Override
    public void close() throws IOException {
        Thread.currentThread().setContextClassLoader(before);
        loader.close();
    }
}
