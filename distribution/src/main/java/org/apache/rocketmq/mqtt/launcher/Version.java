// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;

/** The version of this build, with its commit. {@code src/main/ant/version.xml} writes it. */
final class Version {

    private Version() {}

    static String text() {
        Properties build = new Properties();
        try (InputStream file = Version.class.getResourceAsStream("version.properties")) {
            if (file != null) {
                build.load(file);
            }
            return build.getProperty("build.version", "unpackaged");
        } catch (IOException e) {
            return "unknown (" + e + ")";
        }
    }
}
