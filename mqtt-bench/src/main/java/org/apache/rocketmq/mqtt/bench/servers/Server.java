// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.mqtt.bench.load.Options;

/** What is compared. */
enum Server {
    GATEWAY("this gateway", ""),
    ROCKETMQ("RocketMQ SDK", ""),
    HIVEMQ("HiveMQ CE", "HiveMq"),
    MOQUETTE("Moquette", "Moquette");

    /** As much as the gateway and its RocketMQ have together. */
    private static final String HEAP = "-Xmx1536m";

    private final String title;
    private final String mainClass;

    Server(String title, String mainClass) {
        this.title = title;
        this.mainClass = mainClass;
    }

    String title() {
        return title;
    }

    /** Whether it is this gateway with its RocketMQ, which the SDK uses directly. */
    boolean isOwn() {
        return mainClass.isEmpty();
    }

    /** Starts it in the foreground. The option "libraries" has a folder for each other server, named as its main class. */
    List<String> command(Options options, Path home, int port) throws Options.UsageException {
        if (isOwn()) {
            Path script = options.folder("distribution").resolve("bin/mqtt.sh");
            return List.of(script.toString(), "start", "--embedded", "--foreground");
        }
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classes = options.folder("libraries").resolve(mainClass).toString();
        // servers.sh finds processes by their home
        return List.of(java, HEAP, "-Dmqtt.home=" + home, "-cp", classes + ":" + classes + "/*", mainClass, "" + port);
    }
}
