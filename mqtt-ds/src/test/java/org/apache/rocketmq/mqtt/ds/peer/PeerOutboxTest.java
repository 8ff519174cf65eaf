// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.junit.jupiter.api.Test;

final class PeerOutboxTest {

    private final OneGateway other = new OneGateway();
    private final DelayedTasks delayed = new DelayedTasks();
    private final List<ArrivalNotice> stored = new ArrayList<>();
    private CompletableFuture<Void> storing = CompletableFuture.completedFuture(null);

    /** The connection to a gateway that answers at once. */
    private static final class OneGateway implements Peers {
        private final List<MessageNotices> withMessages = new ArrayList<>();
        private boolean isBroken;
        private boolean isLinked = true;
        private CompletionStage<Payload> answer = CompletableFuture.completedStage(Payload.EMPTY);

        @Override
        public CompletionStage<Payload> ask(String node, Service service, Payload request) {
            if (isBroken) {
                return CompletableFuture.failedStage(new GatewayException(Category.RETRY, "on purpose"));
            }
            MessageNotices decoded = MessageNotices.decode(request);
            if (!decoded.notices().isEmpty()) {
                withMessages.add(decoded);
            }
            return answer;
        }

        @Override
        public void serve(Service service, Handler handler) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void onLink(Consumer<String> linked) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isLinked(String node) {
            return isLinked;
        }

        @Override
        public boolean hasStopped(String node) {
            return false;
        }

        @Override
        public List<String> withoutLease() {
            return List.of();
        }
    }

    private PeerOutbox outbox() {
        return new PeerOutbox(
                "other",
                other,
                (node, broker, notices) -> {
                    stored.addAll(MessageNotices.decode(notices).notices());
                    return storing;
                },
                delayed,
                new PeerOutbox.SentNotices(new CountingMeters()),
                Host.system().random());
    }

    @Test
    void sendsMessages() {
        outbox().offer(notice(1));
        assertThat(other.withMessages.get(0).notices())
                .usingRecursiveFieldByFieldElementComparator()
                .containsExactly(notice(1));
    }

    @Test
    void beginsANewStreamAfterAFailure() {
        PeerOutbox outbox = outbox();
        outbox.offer(notice(1));
        outbox.offer(notice(2));
        other.isBroken = true;
        outbox.offer(notice(3));
        assertThat(stored).containsExactly(notice(3).withoutMessage());

        other.isBroken = false;
        delayed.run();
        outbox.offer(notice(4));

        assertThat(other.withMessages).hasSize(3);
        long first = other.withMessages.get(0).stream();
        assertThat(other.withMessages.get(1).stream()).isEqualTo(first);
        assertThat(other.withMessages.get(2).stream()).isNotEqualTo(first);
    }

    @Test
    void beginsANewStreamBehindANoticeThatTakesAnotherWay() {
        PeerOutbox outbox = outbox();
        CompletableFuture<Payload> late = new CompletableFuture<>();
        other.answer = late;
        outbox.offer(notice(1));
        outbox.offer(notice(2));
        other.isLinked = false;
        outbox.offer(notice(3));
        other.isLinked = true;
        outbox.offer(notice(4));

        late.complete(Payload.EMPTY);

        assertThat(other.withMessages).hasSize(2);
        MessageNotices last = other.withMessages.get(1);
        assertThat(last.stream()).isNotEqualTo(other.withMessages.get(0).stream());
        assertThat(last.notices())
                .as("the first message of the new stream was offered after the one that takes another way")
                .usingRecursiveFieldByFieldElementComparator()
                .containsExactly(notice(2).withoutMessage(), notice(4));
    }

    @Test
    void tellsTheOtherGatewayOnceThatItHasDroppedNotices() {
        other.isLinked = false;
        storing = new CompletableFuture<>();
        PeerOutbox outbox = outbox();
        for (int i = 0; i < NoticeBatcher.MOST_WAITING + 10; i++) {
            outbox.offer(new ArrivalNotice(new QueueName("%LMQ%" + i), "broker-a", i));
        }
        storing.complete(null);
        assertThat(stored)
                .filteredOn(each -> each.queue().equals(ArrivalNotice.SOME_DROPPED))
                .hasSize(1);
    }

    @Test
    void nothingWaitsOrIsStoredForAMessageInTheFeed() {
        PeerOutbox outbox = outbox();
        CompletableFuture<Payload> late = new CompletableFuture<>();
        other.answer = late;

        outbox.offer(notice(1).inFeed());

        assertThat(outbox.whenKnown()).isNull();
        late.completeExceptionally(new GatewayException(Category.RETRY, "on purpose"));
        assertThat(stored).isEmpty();
    }

    @Test
    void anotherMessageIsKnownWhenItsNoticeIsStoredAfterTheLinkHasFailed() {
        PeerOutbox outbox = outbox();
        CompletableFuture<Payload> late = new CompletableFuture<>();
        other.answer = late;
        storing = new CompletableFuture<>();
        outbox.offer(notice(1).inFeed());
        outbox.offer(notice(2));
        CompletionStage<Void> known = outbox.whenKnown();

        late.completeExceptionally(new GatewayException(Category.RETRY, "on purpose"));

        assertThat(known).isNotDone();
        storing.complete(null);
        assertThat(known).isCompleted();
        assertThat(stored).containsExactly(notice(2).withoutMessage());
    }

    @Test
    void nothingWaitsASecondTimeForALinkThatFails() {
        PeerOutbox outbox = outbox();
        other.isBroken = true;
        outbox.offer(notice(1));
        other.isBroken = false;
        other.answer = new CompletableFuture<>();

        outbox.offer(notice(2));

        assertThat(outbox.whenKnown()).isNull();
        assertThat(stored).containsExactly(notice(1).withoutMessage(), notice(2).withoutMessage());
    }

    @Test
    void nothingWaitsForANoticeThatNoBrokerStores() {
        other.isLinked = false;
        storing = new CompletableFuture<>();
        PeerOutbox outbox = outbox();
        outbox.offer(notice(1));
        CompletionStage<Void> known = outbox.whenKnown();

        storing.completeExceptionally(new GatewayException(Category.RETRY, "quota of light queues"));
        outbox.offer(notice(2));

        assertThat(known).isCompleted();
        assertThat(outbox.whenKnown()).isNull();
    }

    @Test
    void aNoticeThatNoBrokerStoresTakesTheLinkWhenThatIsBack() {
        other.isLinked = false;
        storing = CompletableFuture.failedFuture(new GatewayException(Category.RETRY, "quota of light queues"));
        outbox().offer(notice(1));

        other.isLinked = true;
        delayed.run();

        assertThat(other.withMessages)
                .flatExtracting(MessageNotices::notices)
                .containsExactly(notice(1).withoutMessage());
        assertThat(delayed.isEmpty()).isTrue();
    }

    private static ArrivalNotice notice(long position) {
        Message message = new Message(new TopicName("a"), Payload.ofUtf8("m"), Qos.AT_LEAST_ONCE, false, null);
        return new ArrivalNotice(new QueueName("%LMQ%a"), "broker-a", position, message);
    }
}
