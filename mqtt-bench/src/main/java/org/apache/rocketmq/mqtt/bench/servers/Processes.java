// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.load.Pacer;
import org.apache.rocketmq.mqtt.common.process.ChildProcess;

/** The processes of one server and their folder. Belongs to the thread of the scenario; they also end with the JVM. */
final class Processes implements AutoCloseable {

    /** With this option of the JVM, no script writes an archive of classes during the work. */
    static final String NO_ARCHIVE = " -Xshare:auto";

    /** A node that returns to a saturated host needs minutes. */
    static final int START_SECONDS = 300;

    private static final int STOP_SECONDS = 60;
    private static final int CONNECT_MILLIS = 5_000;

    private final Path home;
    private final Deque<ChildProcess> newestFirst = new ConcurrentLinkedDeque<>();
    private final Set<ChildProcess> ended = new HashSet<>();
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

    /** Prepares a process without the user's settings for gateways and RabbitMQ. The caller starts it. */
    ChildProcess add(String name, List<String> command, Map<String, String> variables) {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectOutput(logs().resolve(name + ".txt").toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(key -> key.matches("(MQTT|RABBITMQ|NAMESRV)_.*"));
        environment.putAll(variables);
        environment.put("BENCH_HOME", home.toString()); // common.sh finds processes by it if this program is killed
        ChildProcess process = new ChildProcess(name, builder, START_SECONDS, STOP_SECONDS);
        newestFirst.addFirst(process);
        return process;
    }

    /** Starts a process, and returns its id when it accepts connections at this port. */
    long start(String name, List<String> command, Map<String, String> variables, int port) throws IOException {
        ChildProcess process = add(name, command, variables).readyWhen(() -> accepts(port));
        process.start();
        return process.pid();
    }

    /** Runs a process that is expected to end, and returns its exit code. */
    int run(String name, List<String> command, Map<String, String> variables, String input) throws IOException {
        ChildProcess process = add(name, command, variables);
        process.begin();
        try (OutputStream in = process.process().getOutputStream()) {
            in.write(input.getBytes(StandardCharsets.UTF_8));
        }
        return awaitEnd(process);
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

    /** For a script that may start several times: the name of its output has a number. */
    String numbered(String name) {
        return newestFirst.size() + "-" + name;
    }

    private int awaitEnd(ChildProcess process) {
        ended.add(process);
        return process.process().onExit().join().exitValue();
    }

    /** Sends SIGKILL to a process that was launched here, or to a child of it, and waits for the end of the former. */
    void kill(long pid) throws IOException {
        for (ChildProcess process : newestFirst) {
            Optional<ProcessHandle> found = withChildren(process)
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
        return newestFirst.stream().flatMap(Processes::withChildren).toList();
    }

    private static Stream<ProcessHandle> withChildren(ChildProcess child) {
        return child.isAlive()
                ? Stream.concat(
                        child.process().descendants(), Stream.of(child.process().toHandle()))
                : Stream.empty();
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
    private static void stop(ChildProcess process) {
        if (!process.isAlive()) {
            return;
        }
        List<ProcessHandle> children = process.process().descendants().toList();
        if (!children.isEmpty()) {
            process.process().destroy();
            boolean _ = Pacer.await(STOP_SECONDS, () -> !process.isAlive());
            children.forEach(ProcessHandle::destroyForcibly);
        }
        process.close();
    }
}
