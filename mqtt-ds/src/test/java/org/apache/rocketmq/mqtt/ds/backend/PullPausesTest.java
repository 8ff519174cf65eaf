// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.junit.jupiter.api.Test;

final class PullPausesTest {
    private final QueueAddress queue = new QueueAddress(Brokers.named("a"), "t", 0);
    private final PullPauses pauses = new PullPauses(new DelayedTasks());
    private final PullPauses.Reader routed = pauses.of(queue, new Handler("routed"));
    private final PullPauses.Reader direct = pauses.of(queue, new Handler("direct"));

    @Test
    void aReaderPausesUntilTheOtherSeesAMessageForIt() {
        CompletionStage<Void> pause = direct.pause(false);

        assertThat(routed.onPulled(messageFor("routed"))).isTrue();
        assertThat(pause).isNotDone();

        assertThat(routed.onPulled(messageFor("direct"))).isFalse();
        assertThat(pause).isCompleted();
        assertThat(direct.pause(false)).isCompleted();
    }

    private static MessageExt messageFor(String handler) {
        MessageExt message = new MessageExt();
        message.setMsgId(handler);
        return message;
    }

    private record Handler(String name) implements BackendMessageHandler {
        @Override
        public PullFilter filter() {
            return PullFilter.ALL;
        }

        @Override
        public boolean needs(MessageExt stored) {
            return name.equals(stored.getMsgId());
        }

        @Override
        public QueueHandler begin(Broker broker, ShardAssignment assignment) {
            throw new UnsupportedOperationException();
        }
    }
}
