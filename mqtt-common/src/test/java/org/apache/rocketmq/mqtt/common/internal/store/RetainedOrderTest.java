// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.store.RetainedOrder.Write;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Put;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class RetainedOrderTest {
    private final List<CompletableFuture<Put>> puts = new ArrayList<>();
    /** Topics of different lengths are in different groups of the metadata. */
    private final RetainedOrder order = new RetainedOrder(
            new RetainedStore() {
                @Override
                public CompletionStage<Page> find(
                        TopicFilter filter, @Nullable TopicName after, int maxBytes, long asOf) {
                    throw new AssertionError("the order reads nothing");
                }

                @Override
                public CompletionStage<Put> put(Message message, Origin origin, @Nullable Precedence precedence) {
                    puts.add(new CompletableFuture<>());
                    return puts.get(puts.size() - 1);
                }

                @Override
                public int sequenceOf(TopicName topic) {
                    return topic.value().length();
                }
            },
            Host.system());

    @Test
    void waitsForALowerRevisionWhoseAnswerIsLate() {
        Write first = write("a", "t");
        Write second = write("b", "t");
        answer(1, 2, true);
        assertThat(second.turn()).isNotDone();
        answer(0, 1, false);
        assertThat(first.turn()).isNull();
        assertThat(second.turn()).isNotDone();

        first.finish();

        assertThat(second.turn()).isCompleted();
    }

    @Test
    void doesNotWaitForAHigherRevisionOrAFailure() {
        write("a", "t");
        write("b", "t");
        Write earliest = write("c", "t");
        answer(2, 1, true);

        answer(0, 2, false);
        puts.get(1).completeExceptionally(new IllegalStateException("refused"));

        assertThat(earliest.turn()).isCompleted();
    }

    @Test
    void onlyTheLastOfManyWritersWaits() {
        List<Write> writes = List.of(write("a", "t"), write("b", "t"), write("c", "t"));
        for (int i = 0; i < writes.size(); i++) {
            answer(i, i + 1, i > 0);
        }
        assertThat(writes.get(1).turn()).isCompleted();

        writes.get(1).finish();
        assertThat(writes.get(2).turn()).isNotDone();
        writes.get(0).finish();
        assertThat(writes.get(2).turn()).isCompleted();
    }

    @Test
    void writersThatCrossBetweenGroupsDoNotWaitForEachOther() {
        Write ofA = write("a", "t");
        write("a", "uu");
        Write ofB = write("b", "uu");
        write("b", "t");

        answer(1, 1, false);
        answer(3, 1, false);
        answer(0, 2, true);
        answer(2, 2, true);

        assertThat(ofA.turn()).isCompleted();
        assertThat(ofB.turn()).isCompleted();
    }

    private void answer(int put, long revision, boolean followsOther) {
        puts.get(put).complete(new Put(revision, followsOther));
    }

    private Write write(String publisher, String topic) {
        Message message = new Message(
                new TopicName(topic), Payload.ofUtf8("x"), Qos.AT_LEAST_ONCE, true, new ClientId(publisher));
        Write write = order.newWrite(message.topic(), publisher);
        assertThat(write.put(message, new Origin.Backend(0, false), Precedence.ALWAYS))
                .isNotDone();
        return write;
    }
}
