// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Page;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Many retained messages, delivered in batches that the test starts. */
final class RetainedSenderTest {

    private static final int MESSAGES_PER_TURN = 64;
    private static final QueueName QUEUE = new QueueName("q");

    private final FakePorts fakes = new FakePorts();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final EmbeddedChannel loopThatStandsStill = new EmbeddedChannel();
    private final EventLoopDelivery loop = TestDelivery.onLoop(fakes, loopThatStandsStill.eventLoop());
    private final SessionDelivery session = TestDelivery.to(channel, loop, 32);
    private final Watched store = new Watched();
    private int received;

    @AfterEach
    void close() {
        session.close();
        loop.close();
        channel.finishAndReleaseAll();
        assertThat(fakes.meters.gauge("mqtt_retained_due")).isZero();
    }

    /** Counts the messages that it returns. */
    private static final class Watched implements RetainedStore {
        final InMemoryMetadata messages = new InMemoryMetadata(new InMemoryRoutes());
        int finds;
        int handedOut;

        @Override
        public CompletionStage<Put> put(Message message, Origin origin, @Nullable Precedence precedence) {
            return messages.put(message, origin, precedence);
        }

        @Override
        public int sequenceOf(TopicName topic) {
            return 0;
        }

        @Override
        public CompletionStage<Page> find(TopicFilter filter, @Nullable TopicName after, int maxBytes, long asOf) {
            finds++;
            return messages.find(filter, after, maxBytes).thenApply(page -> {
                handedOut += page.messages().size();
                return page;
            });
        }
    }

    private void retain(int count, Qos qos, int size) {
        for (int i = 0; i < count; i++) {
            var _ = store.put(
                    new Message(new TopicName("t/" + i), Payload.of(new byte[size]), qos, true, null),
                    new RetainedStore.Origin.Backend(1, false));
        }
    }

    private QueueSubscription subscribe(String filter, Qos granted) {
        QueueSubscription subscription = session.subscribe(QUEUE, StartPoint.EARLIEST, granted);
        sendRetained(subscription, filter);
        return subscription;
    }

    private void sendRetained(QueueSubscription subscription, String filter) {
        RetainedSender.Prefetch lookUp = session.prefetchRetained(store);
        lookUp.add(subscription, new TopicFilter(filter));
        lookUp.start(lookUp::send);
    }

    /** Returns the topics of the retained messages received since the last call. */
    private List<String> read() {
        EmbeddedChannel reader = new EmbeddedChannel(new MqttDecoder(1 << 24));
        ByteBuf frame;
        while ((frame = channel.readOutbound()) != null) {
            reader.writeInbound(frame);
        }
        List<String> topics = new ArrayList<>();
        MqttPublishMessage publish;
        while ((publish = reader.readInbound()) != null) {
            assertThat(publish.fixedHeader().isRetain()).isTrue();
            topics.add(publish.variableHeader().topicName());
            publish.release();
        }
        reader.finishAndReleaseAll();
        received += topics.size();
        return topics;
    }

    /** The same for very many messages of less than 128 bytes. */
    private List<String> readSmall() {
        List<String> topics = new ArrayList<>();
        ByteBuf frame;
        while ((frame = channel.readOutbound()) != null) {
            topics.add(frame.toString(4, frame.getUnsignedShort(2), StandardCharsets.UTF_8));
            frame.release();
        }
        received += topics.size();
        return topics;
    }

    private void setWritable(boolean writable) {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        assertThat(buffer).isNotNull();
        buffer.setUserDefinedWritability(1, writable);
    }

    @Test
    void sendsAHundredThousandRetainedMessagesWithLittleMemory() {
        int count = 100_000;
        int most = RetainedSender.MAX_PAGE_BYTES / 200 + 1; // a message weighs more than 200 bytes
        retain(count, Qos.AT_MOST_ONCE, 1);
        subscribe("t/+", Qos.AT_MOST_ONCE);
        Set<String> topics = new HashSet<>();
        for (int turn = 1; received < count; turn++) {
            int cost = session.sources.deliverBatch();
            assertThat(cost).isBetween(1, MESSAGES_PER_TURN);
            topics.addAll(readSmall());
            assertThat(store.handedOut - received).isLessThanOrEqualTo(most);
            if (turn % 10 == 0) { // does not read for a while
                setWritable(false);
                int finds = store.finds;
                assertThat(session.sources.deliverBatch()).isZero();
                assertThat(store.finds).isEqualTo(finds);
                setWritable(true);
            }
        }
        assertThat(topics).hasSize(count);
        assertThat(received).isEqualTo(count);
    }

    @Test
    void keepsOnePageOfMemoryForManySubscriptions() {
        retain(1_000, Qos.AT_LEAST_ONCE, 1);
        for (int i = 0; i < 10; i++) {
            subscribe("t/+" + "/#".repeat(i % 2), Qos.AT_LEAST_ONCE);
        }
        session.sources.deliverBatch();
        assertThat(read()).hasSize(32);
        assertThat(session.sources.deliverBatch()).isZero();
        assertThat(store.handedOut).isLessThan(RetainedSender.MAX_PAGE_BYTES / 200 + 10);
        assertThat(fakes.meters.gauge("mqtt_retained_due")).isEqualTo(10);
    }

    @Test
    void readsNoPageWhileTheWindowIsFull() {
        retain(100, Qos.AT_LEAST_ONCE, 1);
        subscribe("t/0", Qos.AT_LEAST_ONCE);
        session.sources.deliverBatch();
        for (int i = 1; i < 32; i++) {
            subscribe("t/" + i, Qos.AT_LEAST_ONCE);
        }
        session.sources.deliverBatch();
        assertThat(read()).hasSize(32);
        subscribe("t/+", Qos.AT_LEAST_ONCE);
        int finds = store.finds;
        assertThat(session.sources.deliverBatch()).isZero();
        assertThat(store.finds).isEqualTo(finds);
        session.pubAck(1);
        assertThat(session.sources.deliverBatch()).isPositive();
        assertThat(read()).hasSize(1);
    }

    /** The session keeps retained messages until they are acknowledged, so few large ones fill its memory. */
    @Test
    void waitsForAcknowledgementsOfLargeMessages() {
        retain(12, Qos.AT_LEAST_ONCE, 60_000);
        subscribe("#", Qos.AT_LEAST_ONCE);
        deliverAll();
        assertThat(received).isEqualTo(8);
        for (int id = 1; id <= 12; id++) {
            session.pubAck(id);
            deliverAll();
            assertThat(received).isEqualTo(Math.min(12, 8 + id));
        }
    }

    private void deliverAll() {
        while (session.sources.deliverBatch() > 0) {
            read();
        }
    }

    @Test
    void emptyQueryIsNotScheduled() {
        for (int i = 0; i < 100; i++) {
            subscribe("none/" + i, Qos.AT_MOST_ONCE);
        }
        assertThat(store.finds).isEqualTo(100);
        assertThat(session.sources.deliverBatch()).isZero();
        assertThat(fakes.meters.gauge("mqtt_retained_due")).isZero();
    }

    @Test
    void stopsWithinAPageIfTheChannelIsNotWritable() {
        retain(20, Qos.AT_MOST_ONCE, 10_000);
        subscribe("#", Qos.AT_MOST_ONCE);
        session.sources.deliverBatch();
        assertThat(read()).hasSizeLessThan(20);
        while (received < 20) {
            assertThat(session.sources.deliverBatch()).isPositive();
            read();
        }
        assertThat(session.sources.deliverBatch()).isZero();
    }

    @Test
    void sendsAMessageThatIsLargerThanAPage() {
        retain(2, Qos.AT_MOST_ONCE, RetainedSender.MAX_PAGE_BYTES * 2);
        subscribe("#", Qos.AT_MOST_ONCE);
        Set<Integer> held = new HashSet<>();
        while (session.sources.deliverBatch() > 0) {
            held.add(store.handedOut - received);
            read();
        }
        assertThat(received).isEqualTo(2);
        assertThat(held).containsOnly(1);
    }

    @Test
    void sendsAllMessagesAgainForASecondSubscribe_MQTT_3_8_4_3() {
        retain(100, Qos.AT_MOST_ONCE, 1);
        QueueSubscription subscription = subscribe("#", Qos.AT_MOST_ONCE);
        session.sources.deliverBatch();
        assertThat(read()).isNotEmpty().hasSizeLessThan(100);
        sendRetained(subscription, "#");
        while (session.sources.deliverBatch() > 0) {
            read();
        }
        assertThat(received).isEqualTo(200);
        assertThat(fakes.meters.gauge("mqtt_retained_due")).isZero();
    }

    @Test
    void limitsTheQueriesOfAClientThatDoesNotRead() {
        retain(1, Qos.AT_MOST_ONCE, 1);
        QueueSubscription subscription = subscribe("#", Qos.AT_MOST_ONCE);
        for (int i = 0; i < RetainedSender.MAX_QUERIES + 10; i++) {
            sendRetained(subscription, "#");
        }
        assertThat(fakes.meters.gauge("mqtt_retained_due")).isEqualTo(RetainedSender.MAX_QUERIES);
        assertThat(fakes.meters.discarded("retained_not_repeated")).isEqualTo(11);
    }

    @Test
    void endsQueriesWithTheirSubscription() {
        QueueSubscription subscription = session.subscribe(QUEUE, StartPoint.EARLIEST, Qos.AT_MOST_ONCE);
        session.unsubscribe(subscription);
        sendRetained(subscription, "#");
        assertThat(session.sources.deliverBatch()).isZero();
        assertThat(store.finds).isZero();
    }

    @Test
    void doesNotAwaitTheLiveMessagesOfForbiddenTopics() {
        retain(5, Qos.AT_MOST_ONCE, 500_000);
        QueueSubscription subscription = subscribe("t/#", Qos.AT_MOST_ONCE);
        subscription.restrictTo(topic -> false);
        assertThat(subscription.deduplicator).isNotNull();
        retain(9, Qos.AT_MOST_ONCE, 500_000);

        deliverAll();

        assertThat(fakes.meters.count("mqtt_withheld")).isEqualTo(9);
        assertThat(subscription.deduplicator).isNull();
    }
}
