// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.replay;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayPosition;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.pull.LogMerge;
import org.apache.rocketmq.mqtt.ds.fetch.ScriptedQueue;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.junit.jupiter.api.Test;

final class QueueScanTest extends ReplayFixture {

    @Test
    void readsANewQueueFromItsStartThatFillsDuringAPull() throws Exception {
        queues.put("a", List.of(100L, 200L));
        QueueScan scan = newScan();
        assertThat(positionsAfter(read(scan), scan)).containsExactly(100L, 200L);

        queues.put("a", List.of());
        CompletableFuture<Integer> held = readUpToItsPull(scan);
        cluster.calls().readableEnd(scan.queue).toCompletableFuture().get(20, SECONDS); // follows earlier requests
        queues.put("a", List.of(300L, 400L, 500L));
        server.answerHeldPull(request -> queueOf(request).pulled(ScriptedQueue.askedBy(request)));

        assertThat(positionsAfter(held, scan)).isEmpty();
        assertThat(positionsAfter(read(scan), scan)).containsExactly(300L, 400L, 500L);
    }

    @Test
    void readsANewQueueFromItsStartThatIsCreatedDuringTheFirstPull() throws Exception {
        queues.put("a", List.of(100L, 200L));
        QueueScan scan = newScan();
        CompletableFuture<Integer> held = readUpToItsPull(scan);

        server.answerHeldPull(request -> {
            var ofOldQueue = queueOf(request).pulled(ScriptedQueue.askedBy(request));
            queues.put("a", List.of(300L, 400L, 500L));
            return ofOldQueue;
        });

        assertThat(positionsAfter(held, scan)).isEmpty();
        assertThat(positionsAfter(read(scan), scan)).containsExactly(300L, 400L, 500L);
    }

    private QueueScan newScan() {
        return new QueueScan(
                newContext(),
                broker.readSource(),
                new QueueAddress(broker, "a", 0),
                ReplayPosition.since(0),
                topic -> true);
    }

    /** The server holds the pull, and answers later ones. */
    private CompletableFuture<Integer> readUpToItsPull(QueueScan scan) throws Exception {
        CompletableFuture<Void> isHeld = new CompletableFuture<>();
        server.answers(
                RequestCode.PULL_MESSAGE,
                request -> isHeld.complete(null) ? null : queueOf(request).pulled(ScriptedQueue.askedBy(request)));
        CompletableFuture<Integer> held = read(scan);
        isHeld.get(20, SECONDS);
        return held;
    }

    private CompletableFuture<Integer> read(QueueScan scan) throws Exception {
        return onThread(() -> scan.read(0).toCompletableFuture());
    }

    private List<Long> positionsAfter(CompletableFuture<Integer> read, QueueScan scan) throws Exception {
        read.get(20, SECONDS);
        return onThread(() -> {
            List<Long> positions = new ArrayList<>();
            while (scan.first() != LogMerge.EMPTY) {
                positions.add(scan.remove().position());
            }
            return positions;
        });
    }
}
