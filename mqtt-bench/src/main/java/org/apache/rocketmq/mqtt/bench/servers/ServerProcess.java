// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.faults.FreePorts;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Pacer;

/**
 * A server that was started without data on free ports of 127.0.0.1.
 *
 * @param clientArguments by which the clients of a scenario find it
 */
record ServerProcess(Path home, Process process, int port, List<String> clientArguments) implements AutoCloseable {
    private static final int START_SECONDS = 60;
    private static final int STOP_SECONDS = 60;

    /** Returns when the MQTT port is open. */
    static ServerProcess start(Server server, Options options) throws Exception {
        Path home = Files.createTempDirectory(options.folder("work"), server + "-");
        if (server.isOwn()) {
            linkArchives(options.folder("work").resolve("run"), home.resolve("run"));
        }
        List<Integer> ports = FreePorts.find(4);
        int port = ports.get(0);
        File log = home.resolve("process.out").toFile();
        ProcessBuilder builder = new ProcessBuilder(server.command(options, home, port))
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log);
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("MQTT_"));
        environment.put("MQTT_HOME", home.toString());
        environment.put("MQTT_MQTT_PORT", ports.get(0).toString());
        environment.put("MQTT_MAX_PENDING_CONNECTS_PER_ADDRESS", "0"); // all clients have the same address
        environment.put("MQTT_EXPORTER_PORT", ports.get(1).toString());
        environment.put("MQTT_EMBEDDED_NAMESRV_PORT", ports.get(2).toString());
        environment.put("MQTT_EMBEDDED_BROKER_PORT", ports.get(3).toString());
        Process process = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroy)); // if the user ends the comparison
        boolean open = Pacer.await(START_SECONDS, () -> !process.isAlive() || accepts(port));
        if (!open || !process.isAlive()) {
            process.destroy();
            throw new IOException(server.title() + " did not start within " + START_SECONDS + " s: see " + log);
        }
        List<String> clientArguments = server == Server.ROCKETMQ
                ? List.of("--namesrv", "127.0.0.1:" + ports.get(2))
                : List.of("--port", "" + port);
        return new ServerProcess(home, process, port, clientArguments);
    }

    /** Without the archives of classes that servers.sh has written, a process would write them during the work. */
    private static void linkArchives(Path from, Path to) throws IOException {
        if (!Files.isDirectory(from)) {
            return;
        }
        Files.createDirectories(to);
        try (DirectoryStream<Path> archives = Files.newDirectoryStream(from, "*.jsa")) {
            for (Path archive : archives) {
                Files.createSymbolicLink(to.resolve(archive.getFileName()), archive.toAbsolutePath());
            }
        }
    }

    private static boolean accepts(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    /** Moves the logs of the gateway into a folder, so that they are not deleted with its data. */
    void keepLogs(Path folder) throws IOException {
        Files.move(home.resolve("logs"), folder.resolve("logs"));
    }

    /** Stops it and deletes its data. */
    @Override
    public void close() throws IOException {
        process.destroy();
        if (!Pacer.await(STOP_SECONDS, () -> !process.isAlive())) {
            throw new IOException("the server in " + home + " did not stop within " + STOP_SECONDS + " s");
        }
        try (Stream<Path> files = Files.walk(home)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
