// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.common.process.Jvm;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.jspecify.annotations.Nullable;

/** Counters, CPU time and memory of a running server. Belongs to the thread of the scenario; lives for one run. */
public final class ServerFigures {
    private static final double MEGA = 1 << 20;
    private static final String ALLOCATED = "jvm_gc_memory_allocated_bytes_total";
    private static final Path JCMD = Jvm.program("jcmd");

    /** What a gateway uses, in MB. Direct memory is that of buffers outside the heap. */
    public record Memory(double heap, double direct, double resident) {
        public Memory most(Memory other) {
            return new Memory(
                    Math.max(heap, other.heap), Math.max(direct, other.direct), Math.max(resident, other.resident));
        }
    }

    private final List<URI> metrics;
    private final Pattern filter;
    private final List<Long> pids;
    private final List<Long> brokerPids;

    /** The process ID for the memory figures; 0 if it is not known. */
    private final long pid;

    private MetricsPage pageBefore = MetricsPage.EMPTY;
    private long nanosBefore;
    private long cpuNanosBefore;
    private long brokerCpuNanosBefore;
    private double residentBefore;
    private Map<Path, Long> waitsBefore = Map.of();

    /**
     * @param metrics Prometheus page of the server, if it has one
     * @param pid of its process on this machine, 0 if it is not known
     */
    public ServerFigures(@Nullable URI metrics, Pattern filter, long pid) {
        this(metrics == null ? List.of() : List.of(metrics), filter, pid == 0 ? List.of() : List.of(pid), List.of());
    }

    private ServerFigures(List<URI> metrics, Pattern filter, List<Long> pids, List<Long> brokerPids) {
        this.metrics = metrics;
        this.filter = filter;
        this.pids = pids;
        this.brokerPids = brokerPids;
        this.pid = pids.isEmpty() ? 0 : pids.get(0);
    }

    public static ServerFigures of(Options options) throws UsageException {
        try {
            return new ServerFigures(
                    options.list("metrics-url").stream().map(URI::create).toList(),
                    Pattern.compile(options.get("metrics-filter")),
                    pids(options, "pid"),
                    options.has("broker-pid") ? pids(options, "broker-pid") : List.of());
        } catch (PatternSyntaxException e) {
            throw new UsageException("--metrics-filter: " + e.getDescription() + " (expected: a regular expression)");
        } catch (IllegalArgumentException e) {
            throw new UsageException(
                    "--metrics-url: " + options.get("metrics-url") + " (expected: http://host:port/path)");
        }
    }

    private static List<Long> pids(Options options, String name) throws UsageException {
        try {
            return options.list(name).stream()
                    .map(Long::valueOf)
                    .filter(id -> id != 0)
                    .toList();
        } catch (NumberFormatException e) {
            throw new UsageException("--" + name + ": " + options.get(name) + " (expected: a number)");
        }
    }

    /** @throws IOException if a page cannot be read */
    public MetricsPage page() throws IOException {
        MetricsPage sum = MetricsPage.EMPTY;
        for (URI one : metrics) {
            sum = sum.plus(MetricsPage.read(one));
        }
        return sum;
    }

    public void begin() throws IOException {
        pageBefore = page();
        nanosBefore = System.nanoTime();
        cpuNanosBefore = cpuNanos(pids);
        brokerCpuNanosBefore = cpuNanos(brokerPids);
        residentBefore = residentMb();
        waitsBefore = waitsOfThreads();
    }

    /** @param messages what processor time and the growth of the counters are divided by */
    public void end(Report report, long messages) throws IOException {
        double cpuNanos = (double) (cpuNanos(pids) - cpuNanosBefore);
        double brokerCpuNanos = (double) (cpuNanos(brokerPids) - brokerCpuNanosBefore);
        double toMicrosEach = 1000.0 * Math.max(1, messages);
        if (!pids.isEmpty()) {
            report.put("server", "cpu_percent_of_one_core", cpuNanos * 100 / (System.nanoTime() - nanosBefore));
            report.put("server", "cpu_per_message_us", cpuNanos / toMicrosEach);
            report.put("server", "resident_mb_before", residentBefore);
            report.put("server", "resident_mb_after", residentMb());
        }
        if (!brokerPids.isEmpty()) {
            report.put("server", "broker_cpu_per_message_us", brokerCpuNanos / toMicrosEach);
        }
        if (!pids.isEmpty() || !brokerPids.isEmpty()) {
            report.put("server", "total_cpu_per_message_us", (cpuNanos + brokerCpuNanos) / toMicrosEach);
        }
        long wakeUps = waitsOfThreads().entrySet().stream()
                .mapToLong(thread -> thread.getValue() - waitsBefore.getOrDefault(thread.getKey(), 0L))
                .sum();
        MetricsPage page = page();
        if (page.has(ALLOCATED)) {
            double each = Math.max(1, messages);
            report.put("gateway_per_message", "allocated_bytes", (allocated(page) - allocated(pageBefore)) / each);
            if (!waitsBefore.isEmpty()) {
                report.put("gateway_per_message", "wake_ups", wakeUps / each);
            }
        }
        new RequestCounts(pageBefore, page).describe(report, messages);
        page.grownSince(pageBefore, filter).forEach((name, grown) -> {
            double each = grown / Math.max(1, messages);
            report.row("counters", "counter", name, "grown_by", grown, "per_message", each);
        });
    }

    /** The counter grows only with a collection. Until then, new objects are in the space that has the name Eden. */
    private static double allocated(MetricsPage page) {
        return page.sum(ALLOCATED, "") + page.sum("jvm_memory_used_bytes", "Eden");
    }

    /** How often each thread has waited, for another thread, the network, the disk or a timer. Only Linux tells. */
    private Map<Path, Long> waitsOfThreads() throws IOException {
        Map<Path, Long> waits = new HashMap<>();
        for (long process : pids) {
            File[] threads = new File("/proc/" + process + "/task").listFiles();
            for (File thread : threads == null ? new File[0] : threads) {
                try {
                    waits.put(thread.toPath(), statusOf(thread.toPath(), "voluntary_ctxt_switches:"));
                } catch (IOException e) {
                    if (thread.exists()) { // otherwise it has just ended
                        throw e;
                    }
                }
            }
        }
        return waits;
    }

    private static long statusOf(Path process, String field) throws IOException {
        return Files.readAllLines(process.resolve("status")).stream()
                .filter(line -> line.startsWith(field))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }

    private static long cpuNanos(List<Long> processes) {
        return processes.stream()
                .flatMap(id -> ProcessHandle.of(id).stream())
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .mapToLong(Duration::toNanos)
                .sum();
    }

    private double residentMb() throws IOException {
        if (pid == 0 || !Files.isDirectory(Path.of("/proc"))) {
            return 0;
        }
        return statusOf(Path.of("/proc", Long.toString(pid)), "VmRSS:") / 1024.0;
    }

    public Memory memory() throws IOException {
        MetricsPage page = page();
        return new Memory(
                page.sum("jvm_memory_used_bytes", "area=\"heap\"") / MEGA,
                page.sum("jvm_buffer_memory_used_bytes", "direct") / MEGA,
                residentMb());
    }

    boolean canCollect() {
        return pid != 0 && Files.isExecutable(JCMD);
    }

    /** The reachable objects in MB. The heap in use after a collection also has dead objects that G1 leaves, and new ones. */
    public double liveHeap() throws IOException {
        if (!canCollect()) {
            throw new IOException("the live heap needs " + JCMD);
        }
        String text = jcmd(pid, "GC.class_histogram");
        Matcher total = Pattern.compile("(?m)^Total +\\d+ +(\\d+)").matcher(text);
        if (!total.find()) {
            throw new IOException("jcmd has counted no objects: " + text.strip());
        }
        return Double.parseDouble(total.group(1)) / MEGA;
    }

    /** Memory after a full garbage collection, if that is possible. */
    public Memory collectedMemory() throws IOException {
        if (canCollect()) {
            jcmd(pid, "GC.run");
        }
        return memory();
    }

    static String jcmd(long pid, String command) throws IOException {
        return Outcome.of(JCMD.toString(), Long.toString(pid), command).output();
    }
}
