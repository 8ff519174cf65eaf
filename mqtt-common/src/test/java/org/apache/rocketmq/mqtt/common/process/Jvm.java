// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.process;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Commands that run the programs of the current JDK. */
public final class Jvm {

    public static final String JAVA = program("java").toString();

    private Jvm() {}

    public static Path program(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name);
    }

    /** The beginning of the command of a server that uses Netty or RocksDB. The caller adds the rest. */
    public static List<String> server(String... options) {
        List<String> command = new ArrayList<>(
                List.of(JAVA, "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(List.of(options));
        return command;
    }

    /** The options that RocketMQ 4.9 and the controller need. */
    public static List<String> opensForRocketMq() {
        return List.of("java.lang", "java.nio", "sun.nio.ch", "jdk.internal.ref").stream()
                .map(internal -> "--add-opens=java.base/" + internal + "=ALL-UNNAMED")
                .toList();
    }
}
