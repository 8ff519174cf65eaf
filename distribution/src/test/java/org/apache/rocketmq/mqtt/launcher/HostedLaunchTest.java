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
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.launcher.process.Launch;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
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
        Thread running = launch.begin(() -> gateway);
        assertThat(lines.take()).startsWith("ready: fake");
        assertThat(run.toFile().list()).containsExactlyInAnyOrder("gateway.ready", "gateway.broker");

        launch.stop(Duration.ofMinutes(1));

        assertThat(gateway.isClosed).isTrue();
        assertThat(run).isEmptyDirectory();
        running.join();
        assertThat(lines).isEmpty();
    }

    @Test
    void fatalFaultsGiveOneLineAndCloseTheGateway() throws Exception {
        Thread running = launch.begin(() -> gateway);
        lines.take();

        launch.fail(new IOException("disk full"));
        launch.fail(new IOException("log closed"));

        running.join();
        assertThat(lines).singleElement().asString().contains("has failed", "disk full");
        assertThat(gateway.isClosed).isTrue();
    }

    @Test
    void triesAgainUntilRocketMqAnswers() throws Exception {
        AtomicInteger tries = new AtomicInteger();
        Thread running = launch.begin(() -> {
            if (tries.incrementAndGet() < 4) {
                throw StartException.unreachable("no name server", null);
            }
            return gateway;
        });

        assertThat(lines.take()).isEqualTo("cannot start yet, and keeps trying: no name server");
        assertThat(lines.take()).startsWith("ready: ");
        launch.stop(Duration.ofMinutes(1));
        running.join();
    }

    @Test
    void failedStartLeavesTheFilesOfAnotherGateway() throws Exception {
        Path ready = Files.writeString(run.resolve("gateway.ready"), "of another");

        launch.begin(() -> {
                    throw StartException.folder("in use", null);
                })
                .join();

        assertThat(lines).containsExactly("cannot start: in use");
        assertThat(ready).hasContent("of another");
    }

    @Test
    void gatewayThatHangsDoesNotKeepTheBrokerAlive() throws Exception {
        CompletableFuture<Launch.Part> hanging = new CompletableFuture<>();
        Thread running = launch.begin(hanging::join);

        launch.stop(Duration.ZERO);

        hanging.complete(gateway);
        running.join();
        assertThat(lines).singleElement().asString().startsWith("did not stop");
        assertThat(gateway.isClosed).isTrue();
    }

    @Test
    void exceptionInAThreadOfTheGatewayDoesNotReachTheBroker() throws Exception {
        ThreadGroup ofBroker = new ThreadGroup("broker") {
            @Override
            public void uncaughtException(Thread thread, Throwable fault) {
                lines.add("uncaught");
            }
        };
        BlockingQueue<Thread> created = new LinkedBlockingQueue<>();
        Supplier<Launch.Part> start = () -> {
            created.add(new Thread(() -> {
                throw new IllegalStateException("log closed");
            }));
            return gateway;
        };
        new Thread(ofBroker, () -> launch.begin(start)).start();
        lines.take();

        Thread failing = created.take();
        failing.start();
        failing.join();

        launch.stop(Duration.ofMinutes(1));
        assertThat(lines).isEmpty();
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
