// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;

/** What users of a {@link Timetable} rely on, apart from its worker. */
public abstract class TimetableContract {
    /** An empty timetable. */
    protected abstract Timetable timetable() throws Exception;

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
    }

    private static void add(Timetable timetable, String id, String topic, long dueAtMillis) {
        Message message = new Message(new TopicName(topic), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null);
        done(timetable.add(new Timetable.Entry(id, "", "", dueAtMillis, message, false), Timetable.Quota.NONE));
    }

    @Test
    void findsListsAndCancels() throws Exception {
        Timetable timetable = timetable();
        add(timetable, "late", "a/1", 30);
        add(timetable, "early", "a/2", 10);
        add(timetable, "other", "b", 20);
        add(timetable, "late", "a/repeated", 1);

        Timetable.Page page = done(timetable.list(new Timetable.Selection(false, Long.MAX_VALUE, null, "a/"), null, 9));
        assertThat(page.entries()).extracting(Timetable.Entry::id).containsExactly("early", "late");
        assertThat(page.total()).isEqualTo(3);
        assertThat(done(timetable.find("late")))
                .map(Timetable.Entry::dueAtMillis)
                .contains(30L);

        assertThat(done(timetable.cancel("late"))).isTrue();
        assertThat(done(timetable.cancel("late"))).isFalse();
        assertThat(done(timetable.find("late"))).isEmpty();
    }
}
