// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerAdmin.CommitLogEnds;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.junit.jupiter.api.Test;

final class ReplicationWaiterTest {

    private final DelayedTasks scheduler = new DelayedTasks();
    private final Broker broker = Brokers.named("broker-a");
    private CompletionStage<CommitLogEnds> ends = CompletableFuture.completedStage(new CommitLogEnds(100, 90));
    private int requests;
    private boolean stepsBack;
    private final ReplicationWaiter replication =
            new ReplicationWaiter(this::ask, () -> stepsBack, scheduler, Runnable::run);

    private CompletionStage<CommitLogEnds> ask(Broker unused) {
        requests++;
        return ends;
    }

    private CompletableFuture<Void> await(long position) {
        return replication.await(broker, position, true).toCompletableFuture();
    }

    private void report(long master, long slave) {
        ends = CompletableFuture.completedStage(new CommitLogEnds(master, slave));
        scheduler.run();
    }

    @Test
    void completesWhenASlaveHasTheWholeMessage() {
        CompletableFuture<Void> message = await(80);
        assertThat(message).isNotDone();
        report(200, 100);
        assertThat(message).isCompleted();
        assertThat(scheduler.isEmpty()).isTrue();
    }

    @Test
    void holdsAReadMessageUntilASlaveHasItAndAsksNoMoreForEarlierOnes() {
        Brokers.addSlave(broker, "127.0.0.1:2");
        CompletableFuture<Void> read = replication.awaitRead(broker, 80).toCompletableFuture();
        assertThat(read).isNotDone();
        report(200, 100);
        assertThat(read).isCompleted();
        int asked = requests;

        assertThat(replication.awaitRead(broker, 90).toCompletableFuture()).isCompleted();
        assertThat(requests).isEqualTo(asked);
        assertThat(replication.awaitRead(broker, 100).toCompletableFuture()).isNotDone();
    }

    @Test
    void waitsUntilTheMasterShowsTheMessage() {
        CompletableFuture<Void> message = await(100);
        report(100, 100);
        assertThat(message).isNotDone();
        report(150, 150);
        assertThat(message).isCompleted();
    }

    @Test
    void theFirstAnswerDoesNotCountForAMessageWithoutAPosition() {
        ends = CompletableFuture.completedStage(new CommitLogEnds(100, 100));
        CompletableFuture<Void> message = await(-1);
        report(150, 100);
        assertThat(message).isNotDone();
        report(150, 150);
        assertThat(message).isCompleted();
    }

    @Test
    void asksOnceForAllMessages() {
        CompletableFuture<Void> next = await(80).thenCompose(copied -> await(100));
        CompletableFuture<Void> other = await(120);
        report(100, 100);
        assertThat(requests).isEqualTo(2);
        report(150, 150);
        assertThat(requests).isEqualTo(3);
        assertThat(List.of(next, other)).allMatch(CompletableFuture::isDone);
    }

    @Test
    void failsWhenTheMasterIsGone() {
        CompletableFuture<Void> message = await(80);
        ends = CompletableFuture.failedStage(new GatewayException(Category.RETRY, "no answer"));
        Brokers.remove(broker);
        scheduler.run();
        assertThatThrownBy(() -> message.getNow(null)).hasMessageContaining("is away");
    }

    @Test
    void givesUpAtASilentMasterOnlyWhileTheGatewayStepsBack() {
        stepsBack = true;
        CompletableFuture<Void> message = await(80);
        assertThat(message).as("the master answers").isNotDone();

        stepsBack = false;
        ends = CompletableFuture.failedStage(new GatewayException(Category.RETRY, "no answer"));
        Brokers.leaveOut(broker);
        scheduler.run();
        assertThat(message).isNotDone();

        stepsBack = true;
        scheduler.run();
        assertThatThrownBy(() -> message.getNow(null)).hasMessageContaining("is away");
        assertThat(await(90)).isCompletedExceptionally();
        assertThat(scheduler.isEmpty()).isTrue();
    }

    @Test
    void doesNotTrustTheLogOfAnotherMaster() {
        CompletableFuture<Void> message = await(80);
        Brokers.moveTo(broker, "127.0.0.1:2");
        report(200, 200);
        assertThatThrownBy(() -> message.getNow(null)).hasMessageContaining("is away");
    }

    @Test
    void failsIfTheMessageWasLostBeforeTheWait() {
        Brokers.endsAt(broker, 100);
        Brokers.endsAt(broker, 70);
        CompletableFuture<Void> message = await(80);
        report(200, 200);

        assertThatThrownBy(() -> message.getNow(null)).hasMessageContaining("may lack");
    }

    @Test
    void namesAMasterWithoutASlaveThatFollowsIt() {
        List<Broker> masters = List.of(broker);
        assertThat(replication.findings(masters)).singleElement().asString().contains("broker-a", "waitForSlave=true");
        Brokers.addSlave(broker, "127.0.0.1:2");
        CompletableFuture<Void> message = await(80);
        assertThat(replication.findings(masters)).isEmpty();
        for (int i = 0; i < ReplicationWaiter.STALLED_AFTER; i++) {
            report(100, 90);
        }
        assertThat(replication.findings(masters)).hasSize(1);
        report(100, 100);
        assertThat(message).isCompleted();
        assertThat(replication.findings(masters)).isEmpty();
    }
}
