// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.load.Pacer;

/** The processes of one server and their folder. Belongs to the thread of the scenario; they also end with the JVM. */
final class Processes implements AutoCloseable {
    static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    /** With this option of the JVM, no script writes an archive of classes during the work. */
    static final String NO_ARCHIVE = " -Xshare:auto";

    /** A node that returns to a saturated host needs minutes. */
    static final int START_SECONDS = 300;

    private static final int STOP_SECONDS = 60;
    private static final int CONNECT_MILLIS = 5_000;

    private final Path home;
    private final Deque<Process> newestFirst = new ConcurrentLinkedDeque<>();
    private final Set<Process> ended = new HashSet<>();
    private final Thread shutdownHook = new Thread(() -> all().forEach(ProcessHandle::destroyForcibly));

    /** Makes a new folder in {@code work}. */
    Processes(Path work, String name) throws IOException {
        home = Files.createTempDirectory(work, name + "-");
        Files.createDirectory(logs());
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    Path home() {
        return home;
    }

    Path logs() {
        return home.resolve("logs");
    }

    private Path output(String name) {
        return logs().resolve(name + ".txt");
    }

    /** Starts a process without the user's settings for gateways and RabbitMQ. */
    Process launch(String name, List<String> command, Map<String, String> variables) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output(name).toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(key -> key.matches("(MQTT|RABBITMQ|NAMESRV)_.*"));
        environment.putAll(variables);
        environment.put("BENCH_HOME", home.toString()); // common.sh finds processes by it if this program is killed
        Process process = builder.start();
        newestFirst.addFirst(process);
        return process;
    }

    /** Launches a process, and returns its id when it is ready. */
    long start(String name, List<String> command, Map<String, String> variables, BooleanSupplier ready)
            throws IOException {
        return awaitReady(name, launch(name, command, variables), ready);
    }

    private long awaitReady(String name, Process process, BooleanSupplier ready) throws IOException {
        if (!Pacer.await(START_SECONDS, () -> !process.isAlive() || ready.getAsBoolean()) || !process.isAlive()) {
            throw new IOException(name + " did not start: see " + output(name));
        }
        return process.pid();
    }

    /** The home folder of one process, which is made if it is missing. Its logs stay when the processes end. */
    Path homeOf(String name) throws IOException {
        Path own = home.resolve(name);
        if (Files.notExists(own)) {
            Files.createSymbolicLink(
                    Files.createDirectory(own).resolve("logs"), Files.createDirectory(logs().resolve(name)));
        }
        return own;
    }

    /** Starts a script of a distribution with the home folder of this name. */
    long startScript(String name, String role, Path script, Map<String, String> variables) throws IOException {
        return launchScript(name, role, script, variables).await();
    }

    /** A process that may not be ready yet. */
    interface Starting {
        /** Returns its id when it is ready. */
        long await() throws IOException;
    }

    Starting launchScript(String name, String role, Path script, Map<String, String> variables) throws IOException {
        Path own = homeOf(name);
        Path ready = own.resolve("run/" + role + ".ready");
        Files.deleteIfExists(ready);
        Map<String, String> all = new HashMap<>(variables);
        all.put("MQTT_HOME", own.toString());
        List<String> command = List.of(script.toString(), "start", "--foreground");
        String numbered = newestFirst.size() + "-" + name;
        Process process = launch(numbered, command, all);
        return () -> awaitReady(numbered, process, () -> saysReady(ready));
    }

    /** A node also writes this file while it waits for the others, or catches up with them. */
    static boolean saysReady(Path file) {
        try {
            return Files.exists(file) && Files.readString(file).startsWith("ready");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for a process that is expected to end, and returns its exit code. */
    int awaitEnd(Process process) {
        ended.add(process);
        return process.onExit().join().exitValue();
    }

    /** Sends SIGKILL to a process that was launched here, or to a child of it, and waits for the end of the former. */
    void kill(long pid) throws IOException {
        for (Process process : newestFirst) {
            Optional<ProcessHandle> found = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                    .filter(one -> one.pid() == pid && one.isAlive())
                    .findFirst();
            if (found.isPresent()) {
                found.orElseThrow().destroyForcibly();
                awaitEnd(process);
                return;
            }
        }
        throw new IOException("the process " + pid + " has ended by itself: see " + logs());
    }

    boolean areAllAlive() {
        return newestFirst.stream().allMatch(process -> process.isAlive() || ended.contains(process));
    }

    boolean hasPrinted(String name, String text) {
        try {
            return Files.readString(output(name), StandardCharsets.ISO_8859_1).contains(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static boolean accepts(int port) {
        return accepts(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    static boolean accepts(InetSocketAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(address, CONNECT_MILLIS);
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    static long pidIn(Path file) throws IOException {
        return Long.parseLong(Files.readString(file).strip());
    }

    /** The running processes with their children. */
    List<ProcessHandle> all() {
        return newestFirst.stream()
                .filter(Process::isAlive)
                .flatMap(process -> Stream.concat(process.descendants(), Stream.of(process.toHandle())))
                .toList();
    }

    /** Of all running processes since their start. */
    Duration processorTime() {
        return all().stream()
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** Ends the processes, and deletes all files but the logs. */
    @Override
    public void close() throws IOException {
        newestFirst.forEach(Processes::stop);
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
        try (Stream<Path> files = Files.walk(home)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                if (!file.equals(home) && !file.startsWith(logs())) {
                    Files.delete(file);
                }
            }
        }
    }

    /** The data is not needed again, so only a script gets time to end: it has to wait for its children. */
    private static void stop(Process process) {
        if (!process.isAlive()) {
            return;
        }
        List<ProcessHandle> children = process.descendants().toList();
        if (!children.isEmpty()) {
            process.destroy();
            boolean unused = Pacer.await(STOP_SECONDS, () -> !process.isAlive());
            children.forEach(ProcessHandle::destroyForcibly);
        }
        process.destroyForcibly().onExit().join();
    }
}
