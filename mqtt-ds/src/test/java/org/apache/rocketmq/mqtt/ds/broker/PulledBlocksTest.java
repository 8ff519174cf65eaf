// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.ds.broker.PulledBlocks.Block;
import org.apache.rocketmq.mqtt.ds.broker.remoting.EncodedMessages;
import org.junit.jupiter.api.Test;

final class PulledBlocksTest {

    private static final int MESSAGE_BYTES = 40;

    private final Broker broker = Brokers.knownTo(9_000_000);
    private final PulledBlocks blocks = new PulledBlocks(Host.system());
    private final List<CompletableFuture<EncodedMessages>> pulls = new ArrayList<>();

    @Test
    void pullsABlockOnceForAllItsReaders() {
        CompletableFuture<EncodedMessages> first = read(32);
        CompletableFuture<EncodedMessages> meanwhile = read(63);
        EncodedMessages all = messages(PulledBlocks.SIZE);
        pulls.get(0).complete(all);

        assertThat(List.of(first, meanwhile, read(40)))
                .allSatisfy(each -> assertThat((Object) each.getNow(null)).isSameAs(all));
        assertThat(pulls).hasSize(1);
        assertThat(read(64)).isNotDone();
    }

    @Test
    void pullsAgainIfTheBlockWasNotFull() {
        CompletableFuture<EncodedMessages> first = read(0);
        pulls.get(0).complete(messages(PulledBlocks.SIZE - 1));

        assertThat(first).isCompleted();
        assertThat(read(0)).isNotDone();
    }

    @Test
    void pullsAgainAfterAFailure() {
        CompletableFuture<EncodedMessages> first = read(0);
        pulls.get(0).completeExceptionally(new IllegalStateException("no connection"));

        assertThat(first).isCompletedExceptionally();
        assertThat(read(0)).isNotDone();
    }

    @Test
    void pullsAgainAfterTheBrokerLostMessages() {
        CompletableFuture<EncodedMessages> first = read(0);
        pulls.get(0).complete(messages(PulledBlocks.SIZE));
        assertThat(Brokers.endsAt(broker, 0)).isTrue();

        assertThat(first).isCompleted();
        assertThat(read(0)).isNotDone();
    }

    private CompletableFuture<EncodedMessages> read(long offset) {
        return blocks.get(Block.around(new QueueAddress(broker, "topic", 0), offset), () -> {
                    pulls.add(new CompletableFuture<>());
                    return pulls.get(pulls.size() - 1);
                })
                .toCompletableFuture();
    }

    private static EncodedMessages messages(int count) {
        ByteBuffer body = ByteBuffer.allocate(count * MESSAGE_BYTES);
        for (int i = 0; i < count; i++) {
            body.putInt(i * MESSAGE_BYTES, MESSAGE_BYTES);
        }
        return new EncodedMessages(body.array(), null);
    }
}
