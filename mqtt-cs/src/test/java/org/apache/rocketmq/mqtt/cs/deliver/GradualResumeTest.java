// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A session resumes its subscriptions in turns. */
final class GradualResumeTest {
    private final ScriptedSession session = new ScriptedSession();
    private final StartPoint from = session.brokers.recentPoint();
    private final GradualResume resume = new GradualResume(session.delivery, SessionState.EMPTY, expired -> {});
    private final List<String> started = new ArrayList<>();

    @AfterEach
    void close() {
        session.close();
    }

    private QueueSubscription add(String filter) {
        return resume.add(
                ScriptedSession.queueOf(filter), from, session.absence(), Qos.AT_LEAST_ONCE, () -> started.add(filter));
    }

    @Test
    void aSubscriptionThatEndsBeforeItsTurnWatchesNoQueue() {
        add("a");
        session.delivery.unsubscribe(add("b"));

        resume.start();
        session.run();

        assertThat(started).containsExactly("a");
        assertThat(session.delivery.context.loop.watches).containsOnlyKeys(ScriptedSession.queueOf("a"));
    }
}
