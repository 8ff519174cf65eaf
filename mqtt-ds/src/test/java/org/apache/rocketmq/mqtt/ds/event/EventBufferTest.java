// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.junit.jupiter.api.Test;

final class EventBufferTest {

    private final DelayedTasks scheduler = new DelayedTasks();
    private final CountingMeters meters = new CountingMeters();
    private final List<List<ClientEvent>> published = new ArrayList<>();
    private CompletableFuture<Void> answer = CompletableFuture.completedFuture(null);
    private final EventBuffer buffer = new EventBuffer(new Sink(), scheduler, meters);

    private final class Sink implements EventSink {
        @Override
        public boolean isUsed() {
            return true;
        }

        @Override
        public CompletionStage<Void> publish(List<ClientEvent> events) {
            published.add(events);
            return answer;
        }
    }

    private void add(int from, int to) {
        for (int i = from; i < to; i++) {
            buffer.add(Events.connected("c", i));
        }
    }

    @Test
    void publishesEventsTogetherAndInOrder() {
        add(0, 3);
        assertThat(published).isEmpty();
        scheduler.run();
        assertThat(published)
                .containsExactly(List.of(Events.connected("c", 0), Events.connected("c", 1), Events.connected("c", 2)));
        assertThat(scheduler.isEmpty()).as("nothing to do").isTrue();
    }

    @Test
    void keepsEventsWhileTheSinkIsBusy() {
        answer = new CompletableFuture<>();
        add(0, 1);
        scheduler.run();
        add(1, 2);
        scheduler.run();
        assertThat(published).hasSize(1);
        answer.complete(null);
        scheduler.run();
        assertThat(published).containsExactly(List.of(Events.connected("c", 0)), List.of(Events.connected("c", 1)));
    }

    @Test
    void countsEventsThatItDrops() {
        add(0, EventBuffer.MAX_WAITING + 2);
        assertThat(meters.discarded("client_event")).isEqualTo(2);
        while (!scheduler.isEmpty()) {
            scheduler.run();
        }
        assertThat(published.stream().mapToInt(List::size).sum()).isEqualTo(EventBuffer.MAX_WAITING);
        assertThat(published).allMatch(batch -> batch.size() <= EventBuffer.MAX_BATCH);
    }

    @Test
    void aStalledTenantTakesNeitherTheTurnNorTheRoomOfOthers() {
        CompletableFuture<Void> stalled = new CompletableFuture<>();
        answer = stalled;
        String client = new Tenant("acme").qualify("c");
        for (int i = 0; i <= EventBuffer.MAX_WAITING; i++) {
            buffer.add(Events.connected(client, i));
        }
        scheduler.run();
        published.clear();
        answer = CompletableFuture.completedFuture(null);
        ClientEvent ofNeighbour = Events.connected(new Tenant("beta").qualify("c"), 0);

        add(0, 1);
        buffer.add(ofNeighbour);
        scheduler.run();

        assertThat(published).containsExactly(List.of(Events.connected("c", 0)), List.of(ofNeighbour));
        assertThat(meters.discarded("client_event")).isOne();
        published.clear();
        stalled.complete(null);
        scheduler.run();
        assertThat(published.get(0)).startsWith(Events.connected(client, EventBuffer.MAX_BATCH));
    }

    @Test
    void publishesTheRestWhenItIsClosed() {
        add(0, EventBuffer.MAX_BATCH + 1);
        CompletableFuture<Void> closed = buffer.close().toCompletableFuture();
        assertThat(closed).isNotDone();
        scheduler.run();
        scheduler.run();
        assertThat(closed).isCompleted();
        assertThat(published).hasSize(2);
    }
}
