// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.ds.broker.topology.Replica;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.junit.jupiter.api.Test;

final class SharedPullsTest {
    private final QueueAddress queue = new QueueAddress(new Broker(Host.system(), "a", "master", null), "topic", 0);
    private final SharedPulls pulls = new SharedPulls();
    private final List<CompletableFuture<RemotingCommand>> sent = new ArrayList<>();

    private CompletableFuture<RemotingCommand> pull(long generation, long offset) {
        SharedPulls.Pull pull =
                new SharedPulls.Pull(new Replica(0, "master"), generation, queue, PullFilter.ALL, offset, 32);
        return pulls.join(pull, () -> {
                    sent.add(new CompletableFuture<>());
                    return sent.get(sent.size() - 1);
                })
                .toCompletableFuture();
    }

    @Test
    void onlyReadersAtTheSamePlaceShareAnAnswer() {
        List<CompletableFuture<RemotingCommand>> same = List.of(pull(0, 7), pull(0, 7));
        List<CompletableFuture<RemotingCommand>> others = List.of(pull(0, 8), pull(1, 7));
        sent.get(0).complete(RemotingCommand.createResponseCommand(0, ""));

        assertThat(sent).hasSize(3);
        assertThat(same).allMatch(CompletableFuture::isDone);
        assertThat(others).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void endsAPullAtASlaveWhenTheMasterAnswers() {
        CompletableFuture<RemotingCommand> atSlave = pulls.join(
                        new SharedPulls.Pull(new Replica(1, "slave"), 0, queue, PullFilter.ALL, 7, 32),
                        CompletableFuture::new)
                .toCompletableFuture();
        CompletableFuture<RemotingCommand> atMaster = pull(0, 7);

        pulls.failOutdated();

        assertThat(atSlave).isCompletedExceptionally();
        assertThat(atMaster).isNotDone();
    }

    @Test
    void endsThePullsOfAFormerLog() {
        Brokers.endsAt(queue.broker(), 100);
        CompletableFuture<RemotingCommand> former = pull(0, 7);
        Brokers.endsAt(queue.broker(), 70);
        CompletableFuture<RemotingCommand> present = pull(1, 7);

        pulls.failOutdated();

        assertThat(former).isCompletedExceptionally();
        assertThat(present).isNotDone();
    }

    @Test
    void aReaderThatRepeatsAFailedPullAsksTheBrokerAgain() {
        CompletableFuture<RemotingCommand> repeated = pull(0, 7).exceptionallyCompose(fault -> pull(0, 7));
        sent.get(0).completeExceptionally(new IllegalStateException("closed"));

        assertThat(sent).hasSize(2);
        assertThat(repeated).isNotDone();
    }
}
