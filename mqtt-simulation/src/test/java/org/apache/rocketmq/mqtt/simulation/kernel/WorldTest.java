// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

@SuppressWarnings("FutureReturnValueIgnored")
class WorldTest {
    private final World world = new World(1);
    private final Machine machine = world.newMachine("one", "10.0.0.1");
    private final SimProcess process = machine.newProcess("server");
    private final Host host = process.host();
    private final List<String> seen = new ArrayList<>();

    @AfterEach
    void close() {
        world.close();
    }

    private void see(String what) {
        seen.add(what + "@" + world.millis() / 1000);
    }

    @Test
    void alarmsRunByTimeAndThenInTheOrderOfSetting() {
        int[] times = world.random("times").ints(1000, 0, 50).toArray();
        List<Integer> order = new ArrayList<>();
        List<Alarm> alarms = IntStream.range(0, 1000)
                .mapToObj(i -> world.newAlarm(() -> order.add(i)))
                .toList();
        IntStream.range(0, 1000).forEach(i -> alarms.get(i).set(times[i]));
        IntStream.range(300, 600).forEach(i -> alarms.get(i).cancel());

        world.runFor(ofSeconds(1));

        assertThat(order)
                .isEqualTo(IntStream.range(0, 1000)
                        .filter(i -> i < 300 || i >= 600)
                        .boxed()
                        .sorted(Comparator.comparingInt(i -> times[i]))
                        .toList());
    }

    @Test
    void aStreamDoesNotDependOnOthers() {
        long other = world.random("other").nextLong();

        assertThat(world.random("own").nextLong())
                .isEqualTo(new SeededRandom(1, "own").nextLong())
                .isNotEqualTo(other);
    }

    @Test
    void theSeedDecidesHowThreadsInterleave() {
        assertThat(interleaving(5)).isEqualTo(interleaving(5));
        assertThat(LongStream.range(0, 500).mapToObj(WorldTest::interleaving).distinct())
                .containsOnly("abxy", "axby", "axyb", "xaby", "xayb", "xyab");
    }

    private static String interleaving(long seed) {
        StringBuilder order = new StringBuilder();
        try (World own = new World(seed)) {
            SimProcess both = own.newMachine("one", "10.0.0.1").newProcess("both");
            for (String letters : List.of("ab", "xy")) {
                SimLoop loop = both.newLoop(letters);
                letters.chars().forEach(letter -> loop.execute(() -> order.append((char) letter)));
            }
            own.runFor(ofSeconds(1));
        }
        return order.toString();
    }

    @Test
    void onlyTheRunningLoopIsInItsEventLoop() {
        SimLoop other = process.newLoop("other");
        other.execute(() -> see(other.inEventLoop() + " " + process.loop().inEventLoop()));

        world.runFor(ofSeconds(1));

        assertThat(seen).containsExactly("true false@0");
        assertThat(other.inEventLoop()).isFalse();
    }

    @Test
    void timersFollowTheRateOfTheClockAndIgnoreJumps() {
        host.after(ofSeconds(10), () -> see("timer"));
        host.after(ofSeconds(1), () -> see("cancelled")).cancel(false);
        world.runFor(ofSeconds(2));
        machine.setClockRate(2);
        machine.jumpWallClock(ofSeconds(-100));

        world.runFor(ofSeconds(10));

        assertThat(seen).containsExactly("timer@6");
        assertThat(host.millis()).isEqualTo(Machine.START_MILLIS + 22_000 - 100_000);
        assertThat(process.loop().ticker().nanoTime()).isEqualTo(host.nanos());
    }

    @Test
    void onlyAFixedRateCatchesUpAfterAPause() {
        process.loop().scheduleAtFixedRate(() -> see("rate"), 1, 1, TimeUnit.SECONDS);
        process.loop().scheduleWithFixedDelay(() -> see("delay"), 1, 1, TimeUnit.SECONDS);
        process.pause(ofSeconds(3));

        world.runFor(ofMillis(3500));

        assertThat(seen).containsExactly("rate@3", "delay@3", "rate@3", "rate@3");
    }

    @Test
    void eachThreadOfASlowProcessLagsOnItsOwn() {
        process.slowDown(ofSeconds(3), ofSeconds(10));
        process.newLoops(100, "loop").forEach(loop -> loop.execute(() -> see("task")));

        world.runFor(ofSeconds(10));

        assertThat(seen).hasSize(100).containsOnly("task@0", "task@1", "task@2");
    }

    @Test
    void blockingCodeWaitsInSimulatedTime() {
        CompletableFuture<Void> result = process.runBlocking("start", () -> {
            host.sleep(ofSeconds(100));
            see("slept");
            host.join(host.delay(ofSeconds(20)));
            see("joined");
            return host.await(host.delay(ofSeconds(9)), ofSeconds(3));
        });

        assertThatThrownBy(() -> world.await(result, ofSeconds(124))).hasCauseInstanceOf(TimeoutException.class);
        assertThat(seen).containsExactly("slept@100", "joined@120");
    }

    @Test
    void nothingRunsAfterACrashAndClosingEndsTheRealThreads() throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        host.after(ofSeconds(2), () -> see("timer"));
        process.runBlocking("start", () -> {
            threads.add(Thread.currentThread());
            try {
                return host.join(host.delay(ofSeconds(2)));
            } finally {
                see("finally");
            }
        });
        world.after(ofSeconds(1), process::crash);

        world.runFor(ofSeconds(5));
        assertThat(seen).isEmpty();
        world.close();
        threads.get(0).join();

        assertThat(world.failures()).isEmpty();
    }

    @Test
    void aPoolRefusesTasksWhenItIsFullOrShutDown() throws InterruptedException {
        ExecutorService pool = host.newPool("pool", 1, 1);
        Runnable task = () -> see("task");
        pool.execute(task);
        pool.execute(task);
        assertThatThrownBy(() -> pool.execute(task)).isInstanceOf(RejectedExecutionException.class);

        pool.shutdown();

        assertThat(pool.awaitTermination(1, TimeUnit.SECONDS)).isTrue();
        assertThat(seen).hasSize(2);
        assertThatThrownBy(() -> pool.execute(task)).isInstanceOf(RejectedExecutionException.class);
    }

    @Test
    void exceptionsErrorLogsAndBlockingTasksAreFailures() {
        process.loop().execute(() -> host.join(new CompletableFuture<>()));
        host.after(ofSeconds(1), () -> {
            throw new AssertionError();
        });
        host.after(ofSeconds(2), () -> LoggerFactory.getLogger("Test").error("broken"));
        host.after(ofSeconds(3), () -> LoggerFactory.getLogger("Test").debug("id={}", 1, new NullPointerException()));
        host.after(ofSeconds(4), () -> LoggerFactory.getLogger("Test").warn("expected", new IOException()));

        world.runFor(ofSeconds(5));

        assertThat(world.failures())
                .extracting(Failure::kind)
                .containsExactly(Failure.UNCAUGHT, Failure.UNCAUGHT, Failure.ERROR_LOG, Failure.UNCAUGHT);
    }

    @Test
    void invariantsSeeEachEvent() {
        world.afterEachEvent(() -> see("check"));
        world.at(ofSeconds(1), () -> see("event"));
        host.after(ofSeconds(2), () -> see("task"));

        world.runFor(ofSeconds(3));

        assertThat(seen).containsExactly("event@1", "check@1", "task@2", "check@2");
    }

    @Test
    void logsShowTheSimulatedTimeAndThread() {
        world.logTo(seen::add, Level.INFO);
        host.after(ofSeconds(2), () -> LoggerFactory.getLogger("a.Test").info("id={}", 1));
        host.after(ofSeconds(2), () -> LoggerFactory.getLogger("a.Test").debug("hidden"));

        world.runFor(ofSeconds(3));

        assertThat(seen).singleElement().asString().matches(" +2\\.00\\d+ \\[server/main] INFO Test id=1");
    }

    @Test
    void aRealThreadIsRefused() {
        CompletableFuture<Void> foreign = CompletableFuture.runAsync(
                () -> process.loop().execute(() -> see("task")), task -> new Thread(task).start());

        assertThatThrownBy(foreign::join).hasCauseInstanceOf(IllegalStateException.class);
        assertThat(world.failures()).extracting(Failure::kind).containsExactly(Failure.FOREIGN_THREAD);
    }

    @Test
    void aThreadThatIsNeverIdleEndsTheRun() {
        bounce(process.loop());

        world.runFor(Duration.ofDays(1));

        assertThat(world.failures()).extracting(Failure::kind).containsExactly(Failure.LIVELOCK);
    }

    @Test
    void eventsThatTakeNoTimeEndTheRun() {
        bounce(task -> world.after(Duration.ZERO, task));

        world.runFor(Duration.ofDays(1));

        assertThat(world.failures()).extracting(Failure::kind).containsExactly(Failure.LIVELOCK);
    }

    private static void bounce(Executor executor) {
        executor.execute(() -> bounce(executor));
    }
}
