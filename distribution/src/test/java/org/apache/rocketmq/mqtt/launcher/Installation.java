// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.apache.rocketmq.mqtt.embedded.EmbeddedProcess;

/**
 * An installation with the classes of this build. The name of its folder has a blank and an umlaut, and the scripts are called through links and without a
 * locale.
 *
 * @param folder for other files of a test
 * @param home the installation folder
 */
record Installation(Path folder, Path home) {

    static final String GATEWAY = "gateway";
    static final String MEMBER = "member";

    private static final String SHORT_LIVED = String.join(" ", EmbeddedProcess.SHORT_LIVED);

    /** For a fast start of a process that ends soon. With {@code -Xshare}, the scripts write no archive of classes. */
    private static final String JAVA_OPTIONS = "-Xmx256m -Xshare:auto " + SHORT_LIVED;

    /** @param temporary an empty folder */
    static Installation in(Path temporary) throws IOException, InterruptedException {
        Path folder = temporary.toRealPath();
        // A shell creates the folder, because this JVM may have no locale for its name. A link leads to it.
        Process made = new ProcessBuilder(
                        "sh", "-c", "d=$(printf 'a blank and \\303\\244') && mkdir \"$d\" && ln -s \"$d\" home")
                .directory(folder.toFile())
                .start();
        assertThat(made.waitFor()).isZero();
        Path home = folder.resolve("home");
        for (String name : List.of("bin", "lib", "conf")) {
            Files.createDirectory(home.resolve(name));
        }
        for (String script : List.of("mqtt.sh", "meta.sh", "front.sh", "common.sh", "java.sh", "classes.sh")) {
            Files.copy(Path.of("bin", script), home.resolve("bin").resolve(script));
        }
        Files.copy(Path.of("../conf/logback.xml"), home.resolve("conf/logback.xml"));
        writeClassPath(home.resolve("lib/gateway.jar"));
        Files.createSymbolicLink(folder.resolve(GATEWAY), home.resolve("bin/mqtt.sh"));
        Files.createSymbolicLink(folder.resolve(MEMBER), home.resolve("bin/meta.sh"));
        return new Installation(folder, home);
    }

    /** Writes a jar that refers to the class path of this test. */
    static void writeClassPath(Path jar) throws IOException {
        String paths = Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Path.of(entry).toUri().toString())
                .collect(Collectors.joining(" "));
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, paths);
        try (OutputStream file = Files.newOutputStream(jar)) {
            new JarOutputStream(file, manifest).close();
        }
    }

    String pid() throws IOException {
        return Files.readString(home.resolve("run/gateway.pid")).strip();
    }

    /** The line with the addresses of the gateway. */
    String ready() throws IOException {
        return Files.readAllLines(home.resolve("run/gateway.ready")).get(0) + "\n";
    }

    /** Stops all processes. */
    void stop() throws Exception {
        run(GATEWAY, Map.of(), "stop");
        run(MEMBER, Map.of(), "stop");
    }

    Outcome mqtt(String... words) throws Exception {
        return run(GATEWAY, Map.of(), words);
    }

    Outcome run(String script, Map<String, String> environment, String... words) throws Exception {
        Process process = begin(script, environment, words);
        assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("the script ends").isTrue();
        return new Outcome(process.exitValue(), output());
    }

    String output() throws IOException {
        return Files.readString(folder.resolve("output"));
    }

    /** @param environment overrides the variables for all scripts */
    Process begin(String script, Map<String, String> environment, String... words) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("sh", folder.resolve(script).toString()));
        command.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("output").toFile());
        Path input = folder.resolve("input");
        if (Files.exists(input)) {
            builder.redirectInput(input.toFile());
        }
        Map<String, String> all = builder.environment();
        all.keySet().removeIf(name -> name.startsWith("MQTT_") || name.startsWith("LC_") || name.equals("LANG"));
        all.putAll(Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "MQTT_JAVA_OPTS",
                JAVA_OPTIONS,
                "MQTT_META_JAVA_OPTS",
                JAVA_OPTIONS,
                "MQTT_EMBEDDED_JAVA_OPTS",
                "-Xmx512m " + SHORT_LIVED,
                "MQTT_START_TIMEOUT",
                "110"));
        all.putAll(TestEnvironment.ofGateway(environment));
        return builder.start();
    }
}
