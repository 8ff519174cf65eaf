// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Lifetimes;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.format.Tally;
import org.junit.jupiter.api.Test;

final class TalliesTest {

    private static final String QUEUE = "%LMQ%a";

    private Executor owner = Runnable::run;
    private final Tallies tallies = new Tallies(Host.system(), () -> owner);
    private final Broker broker = Brokers.knownTo(0);
    private final List<Tally> written = new ArrayList<>();
    private long position;

    @Test
    void countsOnlyStoredMessagesWithShortLifetimes() {
        store(0, 0, 10);
        store(1, 0, 100);
        send(0, 0).complete(new SendResponse(SendResult.FAILED, -1, ""));
        store(1, 70, 7);

        assertThat(written)
                .containsExactly(new Tally(last().id(), 16, 115, new Lifetimes(10, Lifetimes.FOREVER, 6, 70)));
    }

    @Test
    void waitsForALateAnswerSoThatNoEarlierEntryIsMissing() {
        CompletableFuture<SendResponse> late = send(0, 0);
        position++;
        store(0, 0, 17);
        late.complete(new SendResponse(SendResult.STORED, 0, ""));
        store(0, 0, 17);

        assertThat(written).extracting(Tally::entries).containsExactly(18L, 34L);
        assertThat(written).extracting(Tally::lastLogOffset).containsExactly(17L, 33L);
    }

    @Test
    void anOwnerThatIsBehindMissesNoEarlierEntry() {
        List<Runnable> posted = new ArrayList<>();
        owner = posted::add;
        CompletableFuture<SendResponse> late = send(0, 0);
        position++;
        store(0, 0, 17);
        posted.forEach(Runnable::run);
        posted.clear();
        store(0, 0, 1);
        assertThat(written).isEmpty();

        late.complete(new SendResponse(SendResult.STORED, 0, ""));
        posted.forEach(Runnable::run);
        store(0, 0, 1);

        assertThat(written).extracting(Tally::entries).containsExactly(19L);
    }

    @Test
    void startsAgainWhenTheBrokerMayHaveLostEntries() {
        store(0, 0, 17);
        broker.wasAway();
        store(0, 0, 17);

        assertThat(written).extracting(Tally::id).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void forgetsOneLateExpiry() {
        store(1, 9_000, 1);
        store(1, 70, 300);

        assertThat(last().lifetimes().othersUntil()).isEqualTo(70);
        assertThat(last().id()).isNotEqualTo(written.get(0).id());
    }

    private Tally last() {
        return written.get(written.size() - 1);
    }

    private void store(int qos, long expiresAtMillis, int count) {
        for (int i = 0; i < count; i++) {
            send(qos, expiresAtMillis).complete(new SendResponse(SendResult.STORED, position++, ""));
        }
    }

    private CompletableFuture<SendResponse> send(int qos, long expiresAtMillis) {
        MessageCodec.Encoded encoded = MessageCodec.encode(
                new Message(new TopicName("a"), Payload.EMPTY, Qos.of(qos), false, null)
                        .with(new PublishProperties(false, expiresAtMillis, null, null, null, List.of())),
                MessageClientIDSetter.createUniqID());
        encoded.properties().put(MessageProperties.DISPATCH_LIST, QUEUE);
        CompletableFuture<SendResponse> answer = new CompletableFuture<>();
        tallies.count(broker, new SendCalls.Content(encoded.properties(), encoded.body()), properties -> {
            MessageExt stored = new MessageExt();
            stored.setTopic("demo");
            MessageAccessor.setProperties(stored, properties);
            Tally tally = Tally.decode(stored, QUEUE);
            if (tally != null) {
                written.add(tally);
            }
            return answer;
        });
        return answer;
    }
}
