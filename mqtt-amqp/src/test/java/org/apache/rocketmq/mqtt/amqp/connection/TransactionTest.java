// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import static org.apache.rocketmq.mqtt.amqp.codec.Frames.body;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.header;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.method;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.publish;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.publishMethod;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.impl.AMQImpl.Basic;
import com.rabbitmq.client.impl.AMQImpl.Channel;
import com.rabbitmq.client.impl.AMQImpl.Confirm;
import com.rabbitmq.client.impl.AMQImpl.Queue;
import com.rabbitmq.client.impl.AMQImpl.Tx;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;
import org.junit.jupiter.api.Test;

/** Channel 2 has the transactions; channel 1 has confirms. */
final class TransactionTest extends WireTestBase {
    private final WireClient client = transactional();

    private WireClient transactional() {
        return gateway.connect()
                .send(2, new Channel.Open(""))
                .send(2, new Tx.Select())
                .expect("channel.open-ok", "tx.select-ok");
    }

    /** The client gets "a", and has no room for "b". */
    private void consumeOneOfTwo() {
        client.send(1, new Queue.Declare(0, "q", false, true, false, false, true, Map.of()));
        client.send(1, new Queue.Bind(0, "q", "amq.topic", "in.#", true, Map.of()));
        client.send(2, new Basic.Qos(0, 1, false));
        client.send(2, new Basic.Consume(0, "q", "c", false, false, false, true, Map.of()));
        gateway.store("a");
        gateway.store("b");
        client.expect("basic.qos-ok", "basic.deliver", "a");
    }

    private void assertFirstInQueue(String text) {
        WireClient other = gateway.connect().send(1, new Basic.Get(0, "q", true));
        other.expect("basic.get-ok", text);
    }

    @Test
    void storesOnlyCommittedMessages() {
        client.send(publish(2, "dropped")).send(2, new Tx.Rollback()).send(publish(2, "kept"));
        assertThat(gateway.stored()).isEmpty();

        client.send(method(2, new Tx.Commit()), publish(2, "open")).send(2, new Channel.Close(200, "", 0, 0));

        client.expect("tx.rollback-ok", "tx.commit-ok", "channel.close-ok");
        assertThat(gateway.stored()).containsExactly("kept");
    }

    @Test
    void aLargeCommitKeepsTheOrderAndWaitsForTheStore() {
        List<String> texts = IntStream.range(0, 200).mapToObj(Integer::toString).toList();
        texts.forEach(text -> client.send(publish(2, text)));
        gateway.fakes.appends.shut();

        client.send(2, new Tx.Commit());
        for (int i = 0; i < texts.size(); i++) {
            client.expect();
            gateway.fakes.appends.carryOut(0);
        }

        client.expect("tx.commit-ok");
        assertThat(gateway.stored()).isEqualTo(texts);
    }

    @Test
    void storesAMessageOfDeliveryMode1WithAKey() {
        gateway.fakes.stalls.tick(); // after a pause of the process, the store searches for each key
        gateway.fakes.stallClock.addAndGet(TimeUnit.SECONDS.toNanos(3));

        client.send(
                publishMethod(2),
                header(2, 0, new BasicProperties.Builder().deliveryMode(1).build()),
                method(2, new Tx.Commit()));

        client.expect("tx.commit-ok");
        assertThat(gateway.fakes.lookedFor).hasValue(1);
    }

    @Test
    void aRefusedMessageRollsTheEarlierOnesBack() {
        client.send(
                publish(2, "a"),
                method(2, new Basic.Publish(0, "missing", "a", false, false)),
                header(2, 0),
                method(2, new Tx.Commit()));

        client.expect("channel.close 404");
        assertThat(gateway.stored()).isEmpty();
    }

    @Test
    void returnsAMandatoryMessageAtTheCommit() {
        client.send(method(2, new Basic.Publish(0, "", "missing", true, false)), header(2, 1), body(2, "a"))
                .expect();

        client.send(2, new Tx.Commit()).expect("basic.return", "a", "tx.commit-ok");
    }

    @Test
    void anAcknowledgementCountsFromItsCommit() {
        consumeOneOfTwo();

        client.send(2, new Basic.Ack(1, false)).send(2, new Tx.Rollback()).expect("tx.rollback-ok");
        client.send(2, new Basic.Ack(1, false)).send(2, new Basic.Recover(true)).expect("basic.recover-ok");
        client.send(2, new Tx.Commit()).expect("tx.commit-ok", "basic.deliver", "b");

        client.send(2, new Basic.Ack(2, false)).drop();
        assertFirstInQueue("b");
    }

    @Test
    void aFailedCommitAcknowledgesNothing() {
        consumeOneOfTwo();
        gateway.fakes.appends.shut();
        client.send(method(2, new Basic.Ack(1, false)), publish(2, "result"), method(2, new Tx.Commit()))
                .expect();

        gateway.fakes.appends.fail(0);

        client.expect("connection.close 541");
        assertFirstInQueue("a");
    }

    @Test
    void aChannelHasEitherConfirmsOrTransactions() {
        client.send(1, new Tx.Select()).expect("channel.close 406");
        client.send(2, new Confirm.Select(false)).expect("channel.close 406");
        client.send(3, new Channel.Open("")).send(3, new Tx.Commit()).expect("channel.open-ok", "channel.close 406");
    }

    @Test
    void aLargeTransactionIsRefusedAndLeavesRoomForOthers() {
        MemoryBudget budget = gateway.node.cache().budget();
        long taken = budget.room(Use.TRANSACTIONS) - 100_000;
        budget.add(Use.TRANSACTIONS, taken);
        String text = "x".repeat(20_000);
        WireClient other = transactional();

        client.send(publish(2, text), publish(2, text)).expect();
        other.send(publish(2, text)).send(2, new Tx.Commit()).expect("tx.commit-ok");
        client.send(publish(2, text), publish(2, text)).expect("channel.close 406");

        assertThat(gateway.stored()).hasSize(1);
        assertThat(budget.used(Use.TRANSACTIONS)).isEqualTo(taken);
        budget.add(Use.TRANSACTIONS, -taken);
    }

    @Test
    void aForgottenTransactionEnds() {
        client.send(publish(2, "a"));

        gateway.passSeconds(WireGateway.CONSUMER_TIMEOUT_SECONDS + 1);

        client.expect("channel.close 406");
        assertThat(gateway.stored()).isEmpty();
    }
}
