// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class HostedLaunchTest {

    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final FakeGateway gateway = new FakeGateway();
    private final Path run;
    private final HostedLaunch launch;

    HostedLaunchTest(@TempDir Path run) {
        this.run = run;
        this.launch = new HostedLaunch(run, Duration.ZERO, lines::add, lines::add);
    }

    @Test
    void stopClosesTheGatewayAndRemovesItsFiles() throws Exception {
        Future<?> running = begin(() -> gateway);
        assertThat(lines.take()).startsWith("ready: fake");
        assertThat(run.toFile().list()).containsExactlyInAnyOrder("gateway.ready", "gateway.broker");

        launch.stop(Duration.ofMinutes(1));

        assertThat(gateway.isClosed).isTrue();
        assertThat(run).isEmptyDirectory();
        running.get();
        assertThat(lines).isEmpty();
    }

    @Test
    void fatalFaultsGiveOneLineAndCloseTheGateway() throws Exception {
        Future<?> running = begin(() -> gateway);
        lines.take();

        launch.fail(new IOException("disk full"));
        launch.fail(new IOException("log closed"));

        running.get();
        assertThat(lines).singleElement().asString().contains("has failed", "disk full");
        assertThat(gateway.isClosed).isTrue();
    }

    @Test
    void triesAgainUntilRocketMqAnswers() throws Exception {
        AtomicInteger tries = new AtomicInteger();
        Future<?> running = begin(() -> {
            if (tries.incrementAndGet() < 4) {
                throw StartException.unreachable("no name server", null);
            }
            return gateway;
        });

        assertThat(lines.take()).isEqualTo("cannot start yet, and keeps trying: no name server");
        assertThat(lines.take()).startsWith("ready: ");
        launch.stop(Duration.ofMinutes(1));
        running.get();
    }

    @Test
    void failedStartLeavesTheFilesOfAnotherGateway() throws Exception {
        Path ready = Files.writeString(run.resolve("gateway.ready"), "of another");

        launch.run(() -> {
            throw StartException.folder("in use", null);
        });

        assertThat(lines).containsExactly("cannot start: in use");
        assertThat(ready).hasContent("of another");
    }

    @Test
    void gatewayThatHangsDoesNotKeepTheBrokerAlive() throws Exception {
        CompletableFuture<Launch.Part> hanging = new CompletableFuture<>();
        Future<?> running = begin(hanging::join);

        launch.stop(Duration.ZERO);

        hanging.complete(gateway);
        running.get();
        assertThat(lines).singleElement().asString().startsWith("did not stop");
        assertThat(gateway.isClosed).isTrue();
    }

    private Future<?> begin(Supplier<Launch.Part> start) {
        FutureTask<HostedLaunch> task = new FutureTask<>(() -> {
            launch.run(start);
            return launch;
        });
        new Thread(task).start();
        return task;
    }

    private static final class FakeGateway implements Launch.Part {

        volatile boolean isClosed;

        @Override
        public String summary() {
            return "fake";
        }

        @Override
        public List<String> details() {
            return List.of();
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }
}
