// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The writes for PUBREL and PUBCOMP leave the log to those that a message waits for. */
final class EntryPauseTest {

    private static final Command PUBLISH = write(new SessionChange.Sent(
            new Delivery(1, Qos.EXACTLY_ONCE, false, new Delivery.Queued(new QueueName("%LMQ%a"), "b", 0, 0))));
    private static final Command PUBREL = write(new SessionChange.Released(1));
    private static final Command PUBCOMP = write(new SessionChange.Forgotten(1));

    private final List<Runnable> timers = new CopyOnWriteArrayList<>();
    private final Scheduler scheduler = new Scheduler() {
        @Override
        public void after(long delayMillis, Runnable task) {
            timers.add(task);
        }

        @Override
        public RepeatingTask every(long pauseMillis, Runnable task) {
            return () -> {};
        }
    };
    private final HeldTransport log = new HeldTransport();
    private final MetaClient client = new MetaClient(
            log,
            "sender",
            MetaClient.PATIENCE,
            Throwable::printStackTrace,
            new CountingMeters(),
            scheduler,
            Host.system());

    @AfterEach
    void close() {
        client.close();
    }

    private static Command write(SessionChange change) {
        return new Command.WriteProgress(
                List.of(new Command.WriteSession(new Claim(new ClientId("c"), 1), List.of(change))));
    }

    private void answerWhileAnotherWaits(Command first, Command waiting) {
        CompletionStage<Outcome> written = client.send(first);
        log.awaitEntries(1);
        client.send(waiting);
        log.answer(0);
        written.toCompletableFuture().join();
    }

    @Test
    void theyShareTheEntryOfTheNextMessage() {
        answerWhileAnotherWaits(PUBLISH, PUBCOMP);
        client.send(PUBREL);
        client.send(PUBLISH);

        log.awaitEntries(2);
        assertThat(log.entries.get(1).commands()).containsExactly(PUBCOMP, PUBREL, PUBLISH);
    }

    @Test
    void theyShareAnEntryAfterThePause() {
        answerWhileAnotherWaits(PUBLISH, PUBCOMP);
        client.send(PUBREL);
        timers.forEach(Runnable::run);

        log.awaitEntries(2);
        assertThat(log.entries.get(1).commands()).containsExactly(PUBCOMP, PUBREL);
    }

    @Test
    void theyDoNotWaitWithoutMessages() {
        answerWhileAnotherWaits(PUBCOMP, PUBCOMP);

        assertThat(log.entries).hasSize(2);
    }

    @Test
    void aMessageDoesNotWait() {
        answerWhileAnotherWaits(PUBLISH, PUBLISH);

        assertThat(log.entries).hasSize(2);
    }
}
