// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationReader;
import org.springframework.util.ClassUtils;

/** Creates objects of classes that the configuration names, from the jars in {@code ext/}. */
public final class Plugin {

    private Plugin() {}

    /** Calls the public constructor with a {@code Map<String, String>}, or else the one without parameters. */
    static <T> T load(String className, Class<T> port, Map<String, String> properties) {
        try {
            return port.cast(create(find(className, port), properties));
        } catch (InvocationTargetException e) {
            throw refused(className, "its constructor failed: " + e.getCause());
        } catch (ReflectiveOperationException | LinkageError e) {
            throw refused(className, "cannot be created: " + e);
        }
    }

    /** @throws ConfigurationException if the class or the file with its parameters cannot be used */
    static <T> T load(AccessSettings.Own own, Class<T> port) {
        return load(
                own.className(),
                port,
                own.properties().map(ConfigurationReader::properties).orElse(Map.of()));
    }

    /**
     * Runs no code of the class.
     *
     * @throws ConfigurationException if it is missing, has another type, or does not fit this release
     */
    public static Class<?> find(String className, Class<?> port) {
        ClassLoader loader = Objects.requireNonNull(ClassUtils.getDefaultClassLoader());
        PluginLinks.check(className, loader);
        try {
            Class<?> found = ClassUtils.forName(className, loader);
            if (!port.isAssignableFrom(found)) {
                throw refused(className, "is not a " + port.getName());
            }
            return found;
        } catch (ClassNotFoundException e) {
            throw refused(className, "not found (expected: a class on the class path, in a jar in ext/)");
        } catch (LinkageError e) {
            throw refused(className, "cannot be created: " + e);
        }
    }

    private static Object create(Class<?> found, Map<String, String> properties) throws ReflectiveOperationException {
        for (Constructor<?> constructor : found.getConstructors()) {
            if (constructor.getParameterCount() == 1 && constructor.getParameterTypes()[0] == Map.class) {
                return constructor.newInstance(Map.copyOf(properties));
            }
        }
        return found.getConstructor().newInstance();
    }

    private static ConfigurationException refused(String className, String reason) {
        return new ConfigurationException("class " + className + ": " + reason);
    }
}
