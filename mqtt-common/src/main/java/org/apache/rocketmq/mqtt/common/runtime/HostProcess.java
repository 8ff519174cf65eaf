// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.runtime;

/** The process in which this code runs. Inside a broker, the settings of the JVM belong to the broker. */
public final class HostProcess {

    /** The plug-in for brokers gives its class loader this name. */
    private static final String LOADER = "rocketmq-mqtt";

    private HostProcess() {}

    public static boolean isBroker() {
        return LOADER.equals(HostProcess.class.getClassLoader().getName());
    }

    /** Sets a system property, unless it has a value or the process is a broker. */
    public static void setDefault(String property, String value) {
        if (!isBroker()) {
            System.getProperties().putIfAbsent(property, value);
        }
    }
}
