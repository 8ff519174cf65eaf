// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** A mosquitto process on a free port of the loopback address, with default settings and anonymous access. */
public final class Mosquitto implements AutoCloseable {

    public static final String MISSING = "mosquitto is not installed (Debian: apt install mosquitto)";

    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Process process;
    private final InetSocketAddress address;
    private final Thread shutdownHook;

    private Mosquitto(Process process, InetSocketAddress address) {
        this.process = process;
        this.address = address;
        this.shutdownHook = new Thread(process::destroy);
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /** Packages put the program into folders that are not in the PATH of every user. */
    public static Optional<Path> program() {
        String folders = System.getenv().getOrDefault("PATH", "") + ":/usr/sbin:/usr/local/sbin:/opt/homebrew/sbin";
        return Stream.of(folders.split(":", -1))
                .map(folder -> Path.of(folder, "mosquitto"))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Returns when clients can connect. */
    public static Mosquitto start() throws IOException {
        Path program = program().orElseThrow(() -> new IOException(MISSING));
        InetSocketAddress address;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = new InetSocketAddress(free.getInetAddress(), free.getLocalPort());
        }
        String listener =
                "listener " + address.getPort() + " " + address.getAddress().getHostAddress();
        Path settings = Files.createTempFile("mosquitto", ".conf");
        Path log = Files.createTempFile("mosquitto", ".log");
        try {
            Files.write(settings, List.of(listener, "allow_anonymous true"));
            Process process = new ProcessBuilder(program.toString(), "-c", settings.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            Mosquitto mosquitto = new Mosquitto(process, address);
            mosquitto.awaitStart(log);
            return mosquitto;
        } finally {
            Files.delete(settings);
            Files.delete(log);
        }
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
        process.destroyForcibly().onExit().join();
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }
}
