// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.meta.MetaSettings.Timing;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.client.RatisNetwork;
import org.apache.rocketmq.mqtt.meta.member.SecretCertificate;
import org.jspecify.annotations.Nullable;

/** Loads running metadata members through the clients that gateways use, without gateways and RocketMQ. */
public final class MetadataLoadTest implements Scenario {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** With a short grace time, routes are removed in the step that causes it. */
    private static final Timing TIMING = new Timing(
            Timing.DEFAULT.sessionExpiry(),
            Timing.DEFAULT.nodeLease(),
            Duration.ofMillis(100),
            Timing.DEFAULT.snapshotEvery());

    private static final List<String> OF_CONNECTED =
            List.of("reconnect", "takeover", "subscribe", "qos2-in", "qos2-out", "end");

    @Override
    public void run(Options options, Report report) throws Exception {
        check(options);
        try (ThreadScheduler scheduler = new ThreadScheduler("bench-scheduler");
                Load load = new Load(options, new Retry(new Backoff(100, 1_000), scheduler::after))) {
            load.join(scheduler);
            for (String step : options.list("steps")) {
                load.measure(step, report);
            }
            load.leave();
        }
    }

    private static void check(Options options) throws UsageException {
        if (options.number("n") < 2L * options.number("connected")) {
            throw new UsageException("--n: " + options.get("n") + " (expected: at least twice --connected)");
        }
        if (!options.list("pid").stream().allMatch(pid -> pid.matches("[0-9]{1,10}"))) {
            throw new UsageException("--pid: " + options.get("pid") + " (expected: numbers, with commas)");
        }
        if (!options.get("fleet").isEmpty() && !options.get("steps").equals("create")) {
            throw new UsageException("--fleet needs --steps create");
        }
        boolean areConnected = false;
        for (String step : options.list("steps")) {
            List<String> possible = areConnected ? OF_CONNECTED : List.of("create", "connect");
            if (!possible.contains(step)) {
                throw new UsageException("--steps: " + step + " (expected here: " + String.join(", ", possible) + ")");
            }
            areConnected = !step.equals("create") && !step.equals("end");
        }
    }

    /** The gateways and devices of one run. Belongs to the thread of the scenario. */
    private static final class Load implements AutoCloseable {
        private final Options options;
        private final Retry retry;
        private final CountingMeters meters = new CountingMeters();
        private final List<Metadata> gateways = new ArrayList<>();
        private final MetadataDevice[] connected;
        private final List<Integer> order;
        private final List<MemberTimes> leaders = new ArrayList<>();
        private long taken;

        Load(Options options, Retry retry) {
            this.retry = retry;
            this.options = options;
            this.connected = new MetadataDevice[options.number("connected")];
            this.order =
                    IntStream.range(0, options.number("n")).boxed().collect(Collectors.toCollection(ArrayList::new));
            Collections.shuffle(order, new Random());
        }

        void join(ThreadScheduler scheduler) throws IOException, InterruptedException {
            Host host = Host.system();
            List<List<String>> groups = Arrays.stream(options.get("members").split(";", -1))
                    .map(members -> List.of(members.split(",", -1)))
                    .toList();
            TlsFiles tls = tls(groups.getFirst());
            for (int i = 0; i < options.number("gateways"); i++) {
                Metadata gateway = Metadata.remote(
                        group -> new RatisNetwork(tls, scheduler, host),
                        groups,
                        "bench-" + i,
                        "",
                        TIMING,
                        meters,
                        scheduler,
                        host);
                gateways.add(gateway);
                gateway.start(PATIENCE);
                gateway.duties().ready(); // summaries of routes wait for a ready gateway
            }
            for (String pid : options.list("pid")) {
                if (!pid.equals("0")) {
                    leaders.add(MemberTimes.of(Long.parseLong(pid)));
                }
            }
        }

        /** Null without a secret, for members without TLS. The secret is no option, because other users see arguments. */
        private static @Nullable TlsFiles tls(List<String> members) throws IOException {
            String secret = System.getenv("MQTT_CLUSTER_SECRET");
            if (secret == null) {
                return null;
            }
            Path folder = Files.createTempDirectory("meta-load");
            TlsFiles files = SecretCertificate.write(folder, secret, members);
            List.of(folder, files.key(), files.certificate(), files.trust())
                    .forEach(path -> path.toFile().deleteOnExit());
            return files;
        }

        void measure(String step, Report report) throws IOException, InterruptedException {
            int count = step.equals("create") ? order.size() : connected.length;
            Map<String, Long> before = counts();
            long begin = System.nanoTime();
            perform(count, index -> start(step, index));
            long nanos = System.nanoTime() - begin;

            Map<String, Object> row = Report.map("step", step, "per_second", Math.round(count * 1e9 / nanos));
            counts().forEach((name, after) -> row.put(name, (after - before.getOrDefault(name, 0L)) / (double) count));
            report.row("steps", row);
            System.err.println(row);
        }

        private Map<String, Long> counts() throws IOException {
            Map<String, Long> counts = new LinkedHashMap<>();
            for (int i = 0; i < leaders.size(); i++) {
                String group = i == 0 ? "" : "_" + i;
                counts.put("member_us" + group, leaders.get(i).allNanos() / 1_000);
                counts.put("applying_us" + group, leaders.get(i).applyingNanos() / 1_000);
            }
            counts.put("commands", sum("mqtt_meta_commands"));
            counts.put("queries", sum("mqtt_meta_queries"));
            counts.put("entries", meters.count("mqtt_meta_entries"));
            return counts;
        }

        private long sum(String counter) {
            return meters.counts(counter).values().stream()
                    .mapToLong(Long::longValue)
                    .sum();
        }

        private CompletionStage<?> start(String step, int index) {
            return switch (step) {
                case "create" -> create(index);
                case "connect" -> connect(index);
                case "reconnect" -> connected[index].end().thenCombine(connect(index), (ended, done) -> done);
                case "takeover" -> connected[index].takeOver(after(connected[index].gateway()));
                case "subscribe" -> connected[index].subscribe();
                case "qos2-in" -> connected[index].publish();
                case "qos2-out" -> connected[index].receive();
                default -> connected[index].end();
            };
        }

        private CompletionStage<?> create(int index) {
            String name = options.get("fleet");
            if (name.isEmpty()) {
                return nextDevice().create();
            }
            Devices fleet = new Devices("bench/" + name, order.size(), true, false, 0);
            return retry.until(System.nanoTime() + PATIENCE.toNanos(), System::nanoTime)
                    .run(failures -> MetadataDevice.create(fleet, index, gateways.get(index % gateways.size())));
        }

        /** Connects another device, because the member has cached the session that has just ended. */
        private CompletionStage<?> connect(int index) {
            connected[index] = nextDevice();
            return connected[index].connect();
        }

        private MetadataDevice nextDevice() {
            long next = taken++;
            return new MetadataDevice(
                    order.get((int) (next % order.size())), gateways.get((int) (next % gateways.size())));
        }

        private Metadata after(Metadata gateway) {
            return gateways.get((gateways.indexOf(gateway) + 1) % gateways.size());
        }

        private void perform(int count, IntFunction<CompletionStage<?>> operation)
                throws IOException, InterruptedException {
            int parallel = options.number("parallel");
            Semaphore room = new Semaphore(parallel);
            AtomicReference<Throwable> failure = new AtomicReference<>();
            for (int i = 0; i < count && failure.get() == null; i++) {
                room.acquire();
                CompletionStage<?> _ = operation.apply(i).whenComplete((done, fault) -> {
                    failure.compareAndSet(null, fault);
                    room.release();
                });
            }
            room.acquire(parallel);
            if (failure.get() != null) {
                throw new IOException("an operation has failed", failure.get());
            }
        }

        void leave() {
            gateways.forEach(
                    gateway -> gateway.nodes().leave().toCompletableFuture().join());
        }

        @Override
        public void close() throws IOException {
            for (Metadata gateway : gateways) {
                gateway.close();
            }
        }
    }
}
