// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.forward;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.junit.jupiter.api.Test;

final class ForwardPositionsTest {
    private static final QueueName OLD = new QueueName("old");
    private static final QueueName NEW = new QueueName("new");
    private static final Map<QueueName, StartPoint> STARTS = Map.of(OLD, at(0), NEW, at(35));

    private static StartPoint at(long position) {
        return new StartPoint(Map.of("b", position));
    }

    private static Delivery.Queued message(QueueName queue, long position) {
        return new Delivery.Queued(queue, "b", 0, position);
    }

    private static QueuePosition position(long next, Long... ahead) {
        return new QueuePosition(null, at(next), Map.of("b", List.of(ahead)));
    }

    @Test
    void staysAtTheFirstOpenMessageAndListsTheLaterOnesThatAreDone() {
        ForwardProgress progress = new ForwardProgress(STARTS, SessionState.EMPTY);
        List.of(10L, 20L, 30L, 60L, 70L).forEach(position -> progress.open(message(OLD, position), position));
        progress.open(message(NEW, 40), 40);
        List.of(message(OLD, 30), message(NEW, 40), message(OLD, 10), message(OLD, 70))
                .forEach(progress::done);
        Map<QueueName, QueuePosition> read = Map.of(OLD, position(31, 60L, 70L), NEW, position(41));

        assertThat(progress.positions(read)).isEqualTo(Map.of(OLD, position(20, 30L, 70L), NEW, position(35, 40L)));
        assertThat(progress.oldestAtMillis()).isEqualTo(20);

        progress.done(message(OLD, 20));
        progress.done(message(OLD, 60));
        assertThat(progress.positions(read)).isEqualTo(read);
    }

    @Test
    void listsWhatWasDoneForAFilterThatHasEnded() {
        SessionState stored = SessionState.EMPTY.after(
                List.of(new SessionChange.Moved(OLD, "b", 0), new SessionChange.SentAhead(OLD, "b", List.of(70L))));
        ForwardProgress progress = new ForwardProgress(STARTS, stored);
        List.of(30L, 40L, 50L).forEach(position -> progress.open(message(OLD, position), position));
        progress.done(message(OLD, 50));
        assertThat(progress.hasOpenBefore(at(35))).isTrue();

        progress.done(message(OLD, 30));

        assertThat(progress.hasOpenBefore(at(35))).isFalse();
        assertThat(progress.positions(Map.of(NEW, position(51)))).isEqualTo(Map.of(NEW, position(40, 50L, 70L)));
    }

    @Test
    void skipsAndKeepsWhatAnEarlierSessionHasDone() {
        List<Long> done = LongStream.range(11, 5_000).boxed().toList();
        SessionState stored = SessionState.EMPTY.after(
                List.of(new SessionChange.Moved(OLD, "b", 10), new SessionChange.SentAhead(OLD, "b", done)));
        ForwardProgress progress = new ForwardProgress(stored.positions(), stored);

        assertThat(progress.open(message(OLD, 10), 1)).isTrue();
        assertThat(progress.open(message(OLD, 11), 1)).isFalse();
        assertThat(progress.positions(Map.of(OLD, position(12))))
                .isEqualTo(Map.of(OLD, position(10, done.toArray(Long[]::new))));
    }
}
