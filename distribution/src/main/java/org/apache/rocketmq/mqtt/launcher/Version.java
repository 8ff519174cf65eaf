// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** The version of this build, with its commit. {@code src/main/ant/version.xml} writes it. */
final class Version {

    private Version() {}

    static String text() {
        try (InputStream file = Version.class.getResourceAsStream("version.txt")) {
            return file == null ? "unpackaged" : new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "unknown (" + e + ")";
        }
    }
}
