// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.release;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/**
 * What {@code src/main/ant/version.xml} has written into the jar.
 *
 * @param version Maven's version, such as {@code 2.0.0}
 * @param id the commit, or {@code src} and a checksum of the sources
 */
public record Build(String version, String id) {

    private static final String FILE = "/org/apache/rocketmq/mqtt/launcher/version.properties";

    public static Build read() {
        Properties values = new Properties();
        try (InputStream file = Build.class.getResourceAsStream(FILE)) {
            if (file != null) {
                values.load(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(FILE, e);
        }
        return new Build(values.getProperty("build.version", "unpackaged"), values.getProperty("build.id", "unknown"));
    }
}
