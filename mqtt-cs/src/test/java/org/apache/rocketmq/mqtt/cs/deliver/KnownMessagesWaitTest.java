// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A task, such as the answer to a packet, waits for the messages that the gateway knows. */
final class KnownMessagesWaitTest {
    private final ScriptedSession session = new ScriptedSession();
    private final ScriptedSession.Queue queue = session.queue("a", "x");
    private final AtomicBoolean hasRun = new AtomicBoolean();

    @BeforeEach
    void subscribe() {
        session.subscribe("a", 2);
    }

    @AfterEach
    void close() {
        session.close();
    }

    @Test
    void waitsForTheRecordOfAMessageHoweverLongThatTakes() {
        queue.storeAndRead("m", 2);
        session.delivery.afterKnownMessages(() -> hasRun.set(true), () -> true);
        session.pass(KnownMessagesWait.CHECK_INTERVAL);
        assertThat(hasRun).isFalse();

        session.writer.completeFlushes();

        assertThat(hasRun).isTrue();
    }

    @Test
    void endsAtTheNextCheckIfTheMessagesAreNotWanted() {
        queue.store("unread", 1);
        session.delivery.afterKnownMessages(() -> hasRun.set(true));
        assertThat(hasRun).isFalse();

        session.pass(KnownMessagesWait.CHECK_INTERVAL);

        assertThat(hasRun).isTrue();
    }

    @Test
    void doesNotWaitForABrokerFromWhichTheOutletTakesNothing() {
        session.client.takesFrom = "y"::equals;
        queue.storeAndRead("stays", 1);

        session.delivery.afterKnownMessages(() -> hasRun.set(true));

        assertThat(hasRun).isTrue();
    }

    @Test
    void doesNotRunAfterTheEndOfTheSession() {
        session.delivery.close();

        session.delivery.afterKnownMessages(() -> hasRun.set(true));
        session.pass(KnownMessagesWait.CHECK_INTERVAL);

        assertThat(hasRun).isFalse();
    }

    @Test
    void aNewMessageOfABrokerThatHasFailedSaysNothingOfTheBacklog() {
        queue.store("backlog", 1);
        session.brokers.failed.add("y");
        session.delivery.afterAbsence(session.absence(), () -> hasRun.set(true), () -> true, () -> true);

        session.queue("a", "y").storeAndRead("new", 1);

        assertThat(session.received()).containsExactly("new");
        assertThat(hasRun).isFalse();
    }
}
