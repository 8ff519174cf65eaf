// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.process.ChildProcess;
import org.apache.rocketmq.mqtt.common.process.Jvm;
import org.apache.rocketmq.mqtt.embedded.EmbeddedProcess;

/** A gateway or metadata member in its own process. After it ended, {@link #start} uses the same data and ports. */
class PartProcess extends ChildProcess {

    private static final int PATIENCE_SECONDS = 180;

    private final int adminPort;

    /**
     * @param home folder for data and the log {@code process.log} of this process
     * @param environment all its variables that begin with {@code MQTT_}
     */
    PartProcess(Class<?> main, Path home, int adminPort, Map<String, String> environment) throws IOException {
        super(
                home.toString(),
                builder(main, Files.createDirectories(home), environment),
                PATIENCE_SECONDS,
                PATIENCE_SECONDS);
        this.adminPort = adminPort;
        readyWhenWritten(home.resolve("ready"), "");
    }

    private static ProcessBuilder builder(Class<?> main, Path home, Map<String, String> environment) {
        List<String> command = Jvm.server("-Xmx256m", "-Dmqtt.logs=" + home);
        command.addAll(EmbeddedProcess.SHORT_LIVED);
        command.add("-Dlogback.configurationFile="
                + Path.of("../conf/logback.xml").toAbsolutePath().normalize());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(List.of("--conf", home.resolve("no-conf").toString(), "--home", home.toString()));
        command.addAll(List.of("--ready-file", home.resolve("ready").toString()));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        home.resolve("process.log").toFile()));
        builder.environment().keySet().removeIf(name -> name.startsWith("MQTT_"));
        builder.environment().putAll(environment);
        return builder;
    }

    /** Returns a monitoring page, such as {@code /status}. */
    final AdminPage page(String path) throws IOException, InterruptedException {
        return AdminPage.get(adminPort, path);
    }
}
