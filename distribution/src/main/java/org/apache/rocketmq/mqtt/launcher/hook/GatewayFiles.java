// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.hook;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** The folders of the gateway, and the class loader for the jars in them. */
final class GatewayFiles {

    /** By this name, {@code HostProcess} knows that it runs inside a broker. */
    private static final String LOADER = "rocketmq-mqtt";

    private static final int OLDEST_JAVA = 25;

    /** Has {@code lib/}. */
    final Path installation;

    /** Has {@code conf/}, {@code ext/}, {@code data/}, {@code logs/} and {@code run/}. */
    final Path home;

    /** The message tells the operator what to change. */
    static final class UnusableException extends Exception {
        UnusableException(String message) {
            super(message);
        }
    }

    private GatewayFiles(Path installation, Path home) {
        this.installation = installation;
        this.home = home;
    }

    /** @param version such as 1.8 or 17 */
    static void requireJava(String version) throws UnusableException {
        int major = Integer.parseInt(version.replaceFirst("^1\\.", ""));
        if (major < OLDEST_JAVA) {
            throw new UnusableException(
                    "the broker runs on Java " + major + " (expected: " + OLDEST_JAVA + " or later)");
        }
    }

    /**
     * @param jar the plug-in: a link into an installation, or a copy
     * @param variable the value of {@code MQTT_HOME}, or empty
     */
    static GatewayFiles find(Path jar, String variable) throws UnusableException, IOException {
        Path linked = jar.toRealPath().resolve("../..").normalize();
        Path home = variable.isEmpty() ? linked : Paths.get(variable);
        if (!Files.isDirectory(home)) {
            throw new UnusableException("MQTT_HOME: " + variable + " (expected: a folder)");
        }
        for (Path installation : Arrays.asList(linked, home)) {
            if (!jars(installation.resolve("lib"), "mqtt-distribution-*.jar").isEmpty()) {
                return new GatewayFiles(installation.toRealPath(), home.toRealPath());
            }
        }
        throw new UnusableException("MQTT_HOME: " + (variable.isEmpty() ? "not set" : variable)
                + " (expected: the installation folder of the gateway, or a link into it in place of " + jar + ")");
    }

    /** The loader sees the JDK, and no class of the broker. Java 8 has neither of the two methods. */
    ClassLoader newLoader() throws IOException, ReflectiveOperationException {
        List<URL> all = jars(installation.resolve("lib"), "*.jar");
        all.addAll(jars(home.resolve("ext"), "*.{jar,JAR}"));
        Object platform = ClassLoader.class.getMethod("getPlatformClassLoader").invoke(null);
        return URLClassLoader.class
                .getConstructor(String.class, URL[].class, ClassLoader.class)
                .newInstance(LOADER, all.toArray(new URL[0]), platform);
    }

    private static List<URL> jars(Path folder, String pattern) throws IOException {
        List<URL> jars = new ArrayList<>();
        if (Files.isDirectory(folder)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, pattern)) {
                for (Path file : files) {
                    jars.add(file.toUri().toURL());
                }
            }
        }
        jars.sort(Comparator.comparing(URL::toString));
        return jars;
    }
}
