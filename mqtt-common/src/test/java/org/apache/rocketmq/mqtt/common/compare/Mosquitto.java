// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** A mosquitto process on a free port of the loopback address, with anonymous access. */
public final class Mosquitto implements AutoCloseable {

    public static final String MISSING = "mosquitto is not installed (Debian: apt install mosquitto)";

    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final InetSocketAddress address;
    private final List<String> lines;
    private final Thread shutdownHook = new Thread(this::kill);
    private volatile Process process;

    private Mosquitto(InetSocketAddress address, List<String> lines) {
        this.address = address;
        this.lines = lines;
    }

    /** Packages put the program into folders that are not in the PATH of every user. */
    public static Optional<Path> program() {
        String folders = System.getenv().getOrDefault("PATH", "") + ":/usr/sbin:/usr/local/sbin:/opt/homebrew/sbin";
        return Stream.of(folders.split(":", -1))
                .map(folder -> Path.of(folder, "mosquitto"))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /**
     * Returns when clients can connect.
     *
     * @param settings further lines of its configuration
     */
    public static Mosquitto start(String... settings) throws IOException {
        InetSocketAddress address;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = new InetSocketAddress(free.getInetAddress(), free.getLocalPort());
        }
        List<String> lines = new ArrayList<>(List.of(
                "listener " + address.getPort() + " " + address.getAddress().getHostAddress(),
                "allow_anonymous true",
                "user " + System.getProperty("user.name"))); // as root it would lose access to the files of a test
        lines.addAll(List.of(settings));
        Mosquitto mosquitto = new Mosquitto(address, lines);
        mosquitto.launch();
        Runtime.getRuntime().addShutdownHook(mosquitto.shutdownHook);
        return mosquitto;
    }

    /** Also after {@link #kill}, with the same port. */
    public void launch() throws IOException {
        Path program = program().orElseThrow(() -> new IOException(MISSING));
        Path settings = Files.createTempFile("mosquitto", ".conf");
        Path log = Files.createTempFile("mosquitto", ".log");
        try {
            Files.write(settings, lines);
            process = new ProcessBuilder(program.toString(), "-c", settings.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            awaitStart(log);
        } finally {
            Files.delete(settings);
            Files.delete(log);
        }
    }

    /** Sends SIGKILL, and returns when the process has ended. */
    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    private void awaitStart(Path log) throws IOException {
        long deadline = System.nanoTime() + START_NANOS;
        while (!accepts()) {
            if (!process.isAlive() || System.nanoTime() > deadline) {
                close();
                throw new IOException("mosquitto did not start: " + Files.readString(log));
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    private boolean accepts() {
        try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    public InetSocketAddress address() {
        return address;
    }

    @Override
    public void close() {
        kill();
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }
}
