// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.chart;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ChartRecorderTest {

    private static final long START = Period.WEEK.stepOf(1_800_000_000_000L);

    private final InMemoryCluster cluster = new InMemoryCluster();
    private final Path folder;
    private long now = START;

    private final class Gateway {
        private final long startedAt = now;
        private final ChartRecorder recorder;
        private long connections;
        private long received;
        private boolean hangs;

        Gateway(String name) {
            InMemoryCluster.Member member = cluster.join(name);
            recorder = new ChartRecorder(
                    folder.resolve(name),
                    () -> hangs
                            ? CompletableFuture.failedStage(new IOException("no answer"))
                            : CompletableFuture.completedStage(
                                    new Reading(name, startedAt, now, connections, 0, received, 0, 0, 0, 0, 0)),
                    new GatewayCalls(member, member, Runnable::run, Host.system()),
                    Runnable::run,
                    () -> now);
        }

        void step() {
            now += Period.HOUR.stepMillis;
            Objects.requireNonNull(recorder.recordIfDue()).toCompletableFuture().join();
        }

        List<Double> values(Period period, Function<Load, Double> value) {
            return recorder.recorded(period).loads().values().stream()
                    .map(value)
                    .toList();
        }
    }

    ChartRecorderTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void ratesAndAveragesSurviveARestartWhichIsMarked() {
        Gateway first = new Gateway("one");
        first.received = 100;
        first.step();
        first.received = 400;
        first.step();
        Gateway again = new Gateway("one");
        again.received = 50;
        again.step();

        assertThat(again.recorder.recordIfDue()).isNull();
        assertThat(again.values(Period.HOUR, Load::received)).containsExactly(10.0, 30.0, 5.0);
        assertThat(again.values(Period.WEEK, Load::received)).containsExactly(15.0);
        assertThat(again.recorder.recorded(Period.HOUR).marks())
                .containsExactly(Mark.started("one", START), Mark.started("one", START + 20_000));
    }

    @Test
    void aGatewayThatDoesNotAnswerCausesNoDrop() {
        Gateway one = new Gateway("one");
        Gateway two = new Gateway("two");
        two.connections = 100;
        one.step();
        two.hangs = true;
        one.step();

        assertThat(one.values(Period.HOUR, Load::connections)).containsExactly(100.0, 100.0);
    }

    @Test
    void aDropBeginsWithItsFirstLargeStep() {
        Gateway one = new Gateway("one");
        for (long connections : new long[] {300, 302, 301, 300, 220, 120, 121, 119}) {
            one.connections = connections;
            one.step();
        }

        assertThat(one.recorder.recorded(Period.HOUR).marksWithDrops())
                .filteredOn(mark -> mark.kind().equals("drop"))
                .containsExactly(new Mark(Instant.ofEpochMilli(START + 40_000), "drop", null, 300L, 120L));
    }

    @Test
    void oldPointsAreNotShownAsNewOnes() {
        Gateway one = new Gateway("one");
        one.step();
        now += Duration.ofHours(2).toMillis();

        assertThat(one.values(Period.HOUR, Load::connections)).isEmpty();
        assertThat(one.values(Period.DAY, Load::connections)).hasSize(1);
    }

    @Test
    void damagedFilesCostOnlyTheirContent() throws IOException {
        Files.createDirectories(folder.resolve("one"));
        Files.writeString(folder.resolve("one/points"), "damaged".repeat(9_999));
        Files.writeString(folder.resolve("one/marks.json"), "{\"marks\":[{");
        Gateway one = new Gateway("one");
        one.connections = 7;
        one.step();

        assertThat(one.values(Period.DAY, Load::connections)).containsExactly(7.0);
    }
}
