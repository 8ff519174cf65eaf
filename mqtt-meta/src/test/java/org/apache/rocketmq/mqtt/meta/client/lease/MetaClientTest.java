// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class MetaClientTest {

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final CountingMeters meters = new CountingMeters();
    private final HeldTransport log = new HeldTransport();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final MetaClient client =
            new MetaClient(log, "sender-1", MetaClient.PATIENCE, failures::add, meters, scheduler, Host.system());

    @AfterEach
    void close() {
        client.close();
        scheduler.close();
    }

    @Test
    void commandsDuringAnEntryShareTheNextOne() {
        CompletionStage<Outcome> first = client.send(bookmark(0));
        log.awaitEntries(1);
        List<CompletionStage<Outcome>> others = new ArrayList<>();
        for (int i = 1; i <= 200; i++) {
            others.add(client.send(bookmark(i)));
        }
        assertThat(log.entries).hasSize(1);

        log.answer(0);
        done(first);
        log.awaitEntries(2);
        log.answer(1);
        others.forEach(MetaClientTest::done);

        assertThat(log.entries.get(1).commands()).hasSize(200);
        assertThat(log.entries.get(1).commands().get(199)).isEqualTo(bookmark(200));
        assertThat(log.entries).extracting(Entry::sequence).containsExactly(1L, 2L);
        assertThat(meters.count("mqtt_meta_entries")).isEqualTo(2);
        assertThat(meters.count("mqtt_meta_commands", "kind", "SaveOfDuty")).isEqualTo(201);
    }

    @Test
    void aJoinOvertakesOtherCommandsButNotTheEndOfTheLastRun() {
        Command leave = new Command.LeaveNode("a", 1);
        Command first = new Command.JoinNode("a", 1, "a:1", "", Set.of());
        Command second = new Command.JoinNode("a", 2, "a:1", "", Set.of());
        CompletionStage<Outcome> inTransit = client.send(bookmark(0));
        log.awaitEntries(1);
        List<CompletionStage<Outcome>> waiting =
                Stream.of(bookmark(1), first, leave, second).map(client::send).toList();

        log.answer(0);
        log.awaitEntries(2);
        log.answer(1);

        done(inTransit);
        waiting.forEach(MetaClientTest::done);
        assertThat(log.entries.get(1).commands()).containsExactly(first, bookmark(1), leave, second);
    }

    /** The claim of a connection that has ended would close the client's next one, or delete its session. */
    @Test
    void leavesOutACommandThatIsGivenUpWhileItWaits() {
        CompletionStage<Outcome> first = client.send(bookmark(0));
        log.awaitEntries(1);
        CompletionStage<Outcome> givenUp = client.send(bookmark(1), () -> false);
        CompletionStage<Outcome> last = client.send(bookmark(2));

        log.answer(0);
        log.awaitEntries(2);
        log.answer(1);

        List.of(first, last).forEach(MetaClientTest::done);
        assertThat(givenUp).isCompletedExceptionally();
        assertThat(log.entries.get(1).commands()).containsExactly(bookmark(2));
    }

    @Test
    void repeatsAnUnansweredEntryUnchanged() {
        CompletionStage<Outcome> sent = client.send(bookmark(1));
        log.awaitEntries(1);
        CompletionStage<Outcome> later = client.send(bookmark(2));
        log.fail(0);
        log.awaitEntries(2);
        log.fail(1);
        log.awaitEntries(3);

        log.answer(2);
        done(sent);
        log.awaitEntries(4);
        log.answer(3);
        done(later);

        assertThat(log.entries.subList(0, 3)).containsOnly(log.entries.get(0));
        assertThat(log.entries.get(3).sequence()).isEqualTo(2);
        assertThat(log.entries.get(3).commands()).containsExactly(bookmark(2));
    }

    @Test
    void reportsAnAnswerThatCannotBeDecoded() {
        CompletionStage<Outcome> sent = client.send(bookmark(1));
        log.awaitEntries(1);
        log.fail(0);
        log.awaitEntries(2);
        assertThat(failures).isEmpty();

        log.fail(1, Category.FATAL);

        Awaitility.await().untilAsserted(() -> assertThat(failures).hasSize(1));
        assertThat(sent.toCompletableFuture()).isNotDone();
    }

    @Test
    void limitsTheSizeOfAnEntry() {
        client.send(bookmark(0));
        log.awaitEntries(1);
        for (int i = 0; i < 3; i++) {
            client.send(large(100_000));
        }

        log.answer(0);
        log.awaitEntries(2);

        assertThat(log.entries.get(1).commands()).hasSize(2);
    }

    @Test
    void refusesACommandThatIsTooLarge() {
        Throwable fault = catchThrowable(() -> done(client.send(large(MetaClient.COMMAND_BYTES))));

        assertThat(GatewayException.of(fault).category()).isEqualTo(Category.FATAL);
        assertThat(log.entries).isEmpty();
    }

    @Test
    void failsAndCountsCommandsWhenTheQueueIsFull() {
        client.send(bookmark(0));
        log.awaitEntries(1);
        long room = MetaClient.QUEUE_BYTES / large(1_000_000).message().weight() + 1;
        for (int i = 0; i < room; i++) {
            client.send(large(1_000_000));
        }

        Throwable fault = catchThrowable(() -> done(client.send(bookmark(1))));

        assertThat(GatewayException.of(fault).category()).isEqualTo(Category.RETRY);
        assertThat(meters.discarded("meta_queue_full")).isEqualTo(1);
        CompletionStage<Outcome> released = client.send(new Command.ReleaseDuty("n", 1, "d"));
        CompletionStage<Outcome> left = client.send(new Command.LeaveNode("n", 1));
        assertThat(released.toCompletableFuture()).as("others wait for it").isNotDone();
        assertThat(left.toCompletableFuture()).isNotDone();
        assertThat(meters.discarded("meta_queue_full")).isEqualTo(1);
    }

    @Test
    void largeRetainedMessagesLeaveRoomForOtherCommands() {
        Command retain = new Command.Retain("n", large(4 << 20).message(), 1, new Origin.Backend(1), false);
        for (int i = 0; i < 12; i++) {
            client.send(retain);
        }

        assertThat(client.send(bookmark(1)).toCompletableFuture()).isNotDone();
        assertThat(meters.discarded("meta_queue_full")).isZero();
    }

    @Test
    void failsACommandInTimeButRepeatsItsEntry() {
        try (MetaClient hasty = new MetaClient(
                log, "sender-2", Duration.ofSeconds(3), failures::add, meters, scheduler, Host.system())) {
            CompletionStage<Outcome> late = hasty.send(bookmark(1));
            log.awaitEntries(1);

            Throwable fault = catchThrowable(() -> done(late));
            CompletionStage<Outcome> next = hasty.send(bookmark(2));
            log.fail(0);
            log.awaitEntries(2);
            log.answer(1);
            log.awaitEntries(3);
            log.answer(2);

            assertThat(GatewayException.of(fault).category()).isEqualTo(Category.RETRY);
            assertThat(log.entries.get(1)).isEqualTo(log.entries.get(0));
            done(next);
        }
    }

    @Test
    void logsLateCommandsOnceInTenSecondsWithTheirNumber() {
        AtomicLong nanos = new AtomicLong();
        Host host = (Host) Proxy.newProxyInstance(
                Host.class.getClassLoader(),
                new Class<?>[] {Host.class},
                (proxy, method, arguments) ->
                        method.getName().equals("nanos") ? nanos.get() : method.invoke(Host.system(), arguments));
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>(); // other tests log at the same time
        lines.start();
        Logger logger = (Logger) LoggerFactory.getLogger(MetaClient.class);
        logger.addAppender(lines);
        try (MetaClient hasty =
                new MetaClient(log, "in-outage", Duration.ZERO, failures::add, meters, scheduler, host)) {
            for (int second : List.of(0, 1, 9, 10)) {
                nanos.set(TimeUnit.SECONDS.toNanos(second));
                assertThat(catchThrowable(() -> done(hasty.send(bookmark(second)))))
                        .hasMessageContaining("no answer from the metadata");
            }
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .filteredOn(line -> line.contains("in-outage"))
                .containsExactly(
                        "commands not answered in time count=1 sender=in-outage",
                        "commands not answered in time count=3 sender=in-outage");
    }

    @Test
    void closeFailsUnansweredCommands() {
        CompletionStage<Outcome> underWay =
                client.send(new Command.ClaimSession(new ClientId("c"), "n", true, null, Map.of(), null));
        log.awaitEntries(1);
        CompletionStage<Outcome> waiting = client.send(bookmark(1));

        client.close();

        for (CompletionStage<Outcome> left : List.of(underWay, waiting, client.send(bookmark(2)))) {
            assertThat(GatewayException.of(catchThrowable(() -> done(left))).category())
                    .isEqualTo(Category.RETRY);
        }
    }

    private static Command.SaveOfDuty bookmark(long value) {
        return new Command.SaveOfDuty("n", 1, "d", Map.of("b", value));
    }

    private static Command.PutRetained large(int bytes) {
        return new Command.PutRetained(
                new Message(new TopicName("t"), Payload.of(new byte[bytes]), Qos.AT_LEAST_ONCE, true, null));
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
    }
}
