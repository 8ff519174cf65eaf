// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer.Result;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;
import org.junit.jupiter.api.Test;

/** Consumers of a named queue on several gateways. */
final class QueueConsumersTest extends QueueTestBase {
    private final User declarer = declare(DURABLE);

    @Test
    void consumersTakeMessagesInRotationUpToTheirWindows() {
        User one = consumer(here, 1);
        User two = consumer(there, 2);
        User three = consumer(third, 2);

        store("a", "1", "2", "3", "4", "5", "6", "7");

        assertThat(one.received()).containsExactly("1");
        assertThat(two.received()).containsExactly("2", "4");
        assertThat(three.received()).containsExactly("3", "5");
        two.member.acknowledge(two.held.remove());
        assertThat(two.received()).containsExactly("6");
    }

    @Test
    void backlogWaitsWithoutAHolderAndArrivesOnceThroughSeveralBindings() {
        declarer.bind("b/+");
        declarer.bind("+/x");
        declarer.close();
        store("b/x", "1", "2", "3");
        store("c/x", "4");
        store("b/y", "5");
        store("b/x", "6", "7");
        fakes.metadata.expireAll();

        assertThat(requester(third).waiting(new QueueRequest.Count())).isEqualTo(7);
        assertThat(consumer(there, 2).drain()).containsExactly("1", "2", "3", "4", "5", "6", "7");
    }

    @Test
    void returnedMessageComesFirstAndIsMarkedIfTheClientSawIt() {
        User user = consumer(there, 1);
        store("a", "1", "2");

        user.member.giveBack(user.held.remove());
        run();
        user.member.requeue(user.held.remove());

        assertThat(user.drain()).containsExactly("1", "1", "1 again", "2");
    }

    @Test
    void consumerElsewhereLearnsWhenAMessageWasStored() {
        User user = consumer(there, 1);

        store("a", "1");

        GroupMessage message = user.held.element();
        assertThat(message.storedAtMillis())
                .isEqualTo(
                        await(fakes.store.read(message.source())).orElseThrow().storedAtMillis());
    }

    /** A gateway of format 6 cannot decode a call that has the user of a message. */
    @Test
    void consumerElsewhereGetsTheUserOfAMessageOnlyWhenTheUpgradeIsFinished() {
        User consumer = consumer(there, 2);
        Message message = new Message(
                        new TopicName("a"), Payload.ofUtf8("1"), Qos.AT_LEAST_ONCE, false, new ClientId("device"))
                .withUser("anna");

        fakes.cluster.join("old", EnumSet.range(Feature.REFERENCES, Feature.FORMAT_6));
        await(fakes.store.append(message));
        fakes.cluster.kill("old");
        await(fakes.store.append(message));

        assertThat(consumer.held)
                .extracting(each -> Objects.requireNonNull(each.content().get()).user())
                .containsExactly(null, "anna");
    }

    @Test
    void rejectedMessageBecomesADeadLetter() {
        User user = consumer(there, 1);
        store("a", "1", "2");

        user.member.reject(user.held.remove());

        assertThat(user.drain()).containsExactly("1", "2");
        assertThat(deadLetters()).containsExactly("1");
    }

    @Test
    void rejectedMessageDoesNotReturnWhileRocketMqIsAway() {
        User user = consumer(there, 2);
        store("a", "1", "2", "3");
        fakes.deadLetters.breakDown();

        user.member.reject(user.held.remove());
        passMillis(3_000);

        assertThat(user.drain()).containsExactly("1", "2", "3");
        assertThat(user.waiting(new QueueRequest.Count())).isZero();
        fakes.deadLetters.repair();
        passMillis(3_000);
        assertThat(deadLetters()).containsExactly("1");
    }

    @Test
    void rejectedMessageIsDroppedIfItsDeadLetterIsRefused() {
        User user = consumer(there, 1);
        store("a", "1", "2");
        fakes.deadLetters.shut();

        user.member.reject(user.held.remove());
        run();
        fakes.deadLetters.refuse(0);

        assertThat(user.drain()).containsExactly("1", "2");
        passMillis(2_000);
        assertThat(fakes.metadata.state(SESSION).inflight()).isEmpty();
    }

    @Test
    void messagesOfAClosedConsumerGoToAnother() {
        User one = consumer(there, 2);
        store("a", "1", "2", "3");

        one.close();

        assertThat(consumer(third, 5).drain()).containsExactly("1 again", "2 again", "3");
    }

    @Test
    void messagesOfASilentGatewayGoToAnotherWhenItsLeaseEnds() {
        consumer(there, 2);
        store("a", "1", "2");
        User other = consumer(third, 2);

        running.remove(there);
        passMillis(6_000);
        assertThat(other.received()).isEmpty();

        fakes.cluster.kill("there");
        passMillis(1_000);
        running.add(there);

        assertThat(other.drain()).containsExactly("1 again", "2 again");
    }

    @Test
    void exclusiveConsumerExcludesThoseOfOtherGateways() {
        User exclusive = new User(there, 5, true);
        User other = consumer(third, 5);

        store("a", "1", "2");

        assertThat(other.isDismissed).isTrue();
        assertThat(other.ask(new QueueRequest.Inspect()).result()).isEqualTo(Result.IN_USE);
        assertThat(exclusive.drain()).containsExactly("1", "2");
    }
}
