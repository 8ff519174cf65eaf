// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import org.apache.rocketmq.mqtt.launcher.release.Build;

/** The version as operators see it, and the option {@code --version} of the scripts. */
final class Version {

    private Version() {}

    public static void main(String[] arguments) {
        System.out.println("rocketmq-mqtt " + text());
    }

    /** In the form of Semantic Versioning, such as {@code 2.0.0+1a2b3c4d}. */
    static String text() {
        Build build = Build.read();
        return build.version() + "+" + build.id();
    }
}
