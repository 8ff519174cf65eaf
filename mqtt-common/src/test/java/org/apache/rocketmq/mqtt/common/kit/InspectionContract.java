// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.junit.jupiter.api.Test;

/** The contract of what operators ask a store. Queries that the store refuses are skipped. */
public abstract class InspectionContract extends StoreContract {

    protected abstract StoredQueues inspector();

    protected abstract MessageArchive archive();

    private static <T> T ifOffered(CompletionStage<T> answer) {
        boolean isRefused = join(answer.handle(
                (result, fault) -> fault != null && GatewayException.of(fault).category() == Category.REFUSED));
        assumeFalse(isRefused, "the store does not offer this query");
        return join(answer);
    }

    private QueueFollower withThreeMessages() {
        QueueFollower reader = subscribe(root + "/a");
        List.of("m0", "m1", "m2").forEach(payload -> publish(root + "/a", payload));
        eventually().until(() -> reader.count() == 3);
        return reader;
    }

    @Test
    void findsAMessageByItsId() {
        QueueFollower reader = subscribe(root + "/a");
        Message message = message(root + "/a", "m");
        String id = archive().idOf(message.topic(), root);
        join(subject.store().appendOnce(message, root, false, () -> true));
        eventually().until(() -> reader.count() == 1 && join(archive().find(id)).isPresent());

        MessageArchive.Found found = join(archive().find(id)).orElseThrow();

        assertThat(found.message().payload().utf8()).isEqualTo("m");
        assertThat(found.queues()).contains(reader.queue().name());
        assertThat(found.position()).isEqualTo(reader.messages().get(0).commitLogOffset());
        assertThat(join(archive().find(archive().idOf(message.topic(), root + "-other"))))
                .isEmpty();
    }

    @Test
    void countsTheMessagesFromAPosition() {
        QueueFollower reader = withThreeMessages();
        StoredMessage second = reader.messages().get(1);
        StartPoint from = StartPoint.EARLIEST.with(reader.queue().broker(), second.commitLogOffset());

        assertThat(ifOffered(inspector().waiting(reader.queue().name(), from)))
                .isEqualTo(new StoredQueues.Waiting(2, second.storedAtMillis()));
        assertThat(join(inspector().waiting(inspector().deadLetterQueueOf(new ClientId(root)), from)))
                .isEqualTo(StoredQueues.Waiting.NONE);
    }

    @Test
    void findsAPositionByTime() {
        QueueFollower reader = withThreeMessages();
        SharedQueue queue = reader.queue();
        StoredMessage first = reader.messages().get(0);
        StoredMessage last = reader.messages().get(2);

        assertThat(ifOffered(inspector().startAt(queue.name(), first.storedAtMillis()))
                        .at(queue.broker()))
                .isEqualTo(first.commitLogOffset());
        assertThat(join(inspector().startAt(queue.name(), last.storedAtMillis() + 1))
                        .at(queue.broker()))
                .isGreaterThan(last.commitLogOffset());
    }

    @Test
    void listsTheLatestMessagesFirst() {
        assertThat(ifOffered(inspector().latest(withThreeMessages().queue().name(), 2)))
                .extracting(entry -> entry.message().payload().utf8())
                .containsExactly("m2", "m1");
    }

    @Test
    void keepsTheReasonOfADeadLetter() {
        ClientId client = new ClientId(root);
        QueueName queue = inspector().deadLetterQueueOf(client);
        assertThat(ifOffered(inspector().latest(queue, 5))).isEmpty();

        join(subject.retries().bury(client, message(root + "/a", "m"), "no answer"));

        eventually()
                .untilAsserted(() -> assertThat(join(inspector().latest(queue, 5)))
                        .extracting(StoredQueues.Entry::reason)
                        .containsExactly("no answer"));
    }
}
