// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.hook;

/** Writes single lines where the broker reports its own start: to the standard output and to {@code broker.log}. */
final class BrokerLog {

    /** RocketMQ 5 has its own copy of SLF4J in this package. */
    private static final String SHADED = "org.apache.rocketmq.logging.org.slf4j";

    private BrokerLog() {}

    static void info(String text) {
        write("info", text);
    }

    static void error(String text) {
        write("error", text);
    }

    private static void write(String level, String text) {
        String line = "MQTT gateway " + text.replaceAll(":\\R\\s*", ": ").replaceAll("\\R\\s*", "; ");
        boolean isShaded = BrokerLog.class.getResource("/" + SHADED.replace('.', '/') + "/Logger.class") != null;
        String api = isShaded ? SHADED : "org.slf4j";
        try {
            Object logger = Class.forName(api + ".LoggerFactory")
                    .getMethod("getLogger", String.class)
                    .invoke(null, "RocketmqBroker");
            Class.forName(api + ".Logger").getMethod(level, String.class).invoke(logger, line);
        } catch (ReflectiveOperationException e) {
            line += " (not in broker.log: " + e + ")";
        }
        System.out.println(line);
    }
}
