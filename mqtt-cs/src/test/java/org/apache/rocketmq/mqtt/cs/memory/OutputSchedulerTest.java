// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A thousand endless downloads share one event loop. */
final class OutputSchedulerTest {
    private static final int PIECE_BYTES = 32 << 10;

    private final MockTicker clock = Ticker.newMockTicker();
    private final Queue<Runnable> scheduled = new ArrayDeque<>();
    private final OutputScheduler scheduler =
            new OutputScheduler(new FakePorts().newCache(), newLoop(), new CountingMeters());
    private final int[] pieces = new int[1_000];
    private long millisPerPiece;

    @BeforeEach
    void startDownloads() {
        for (int i = 0; i < pieces.length; i++) {
            int download = i;
            scheduler.add(() -> write(download));
        }
    }

    @Test
    void allDownloadsGoOnEquallyWithinSecondsWhileOtherWorkSlowsTheLoop() {
        for (int millis = 0; millis < 3_000; millis += 60) {
            iterateAfter(60);
        }

        assertThat(pieces).containsOnly(2, 4);
    }

    @Test
    void aLoopWithoutOtherWorkReadsAfterEach64KiBAlsoIfItsWritesAreSlow() {
        millisPerPiece = 10;

        for (int i = 1; i <= 5; i++) {
            iterateAfter(0);

            assertThat(Arrays.stream(pieces).sum()).isEqualTo(2 * i);
        }
    }

    private void write(int download) {
        while (scheduler.mayWrite()) {
            pieces[download]++;
            scheduler.wrote(PIECE_BYTES);
            clock.advance(millisPerPiece, TimeUnit.MILLISECONDS);
        }
        scheduler.add(() -> write(download));
    }

    private void iterateAfter(long millisOfOtherWork) {
        clock.advance(millisOfOtherWork, TimeUnit.MILLISECONDS);
        assertThat(scheduled).hasSize(1);
        scheduled.remove().run();
    }

    /** Netty's embedded loop cannot stop after one iteration. */
    private EventExecutor newLoop() {
        return (EventExecutor) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {EventExecutor.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "ticker" -> clock;
                    case "isShuttingDown" -> false;
                    case "schedule" -> {
                        scheduled.add((Runnable) arguments[0]);
                        yield null;
                    }
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }
}
