// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueSettings;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The gateway that holds a named queue stops, crashes or is cut off. */
final class QueueTakeoverTest extends QueueTestBase {
    private void crash() {
        running.remove(here);
        fakes.cluster.kill("here");
        fakes.metadata.nodeDied();
    }

    @Test
    void orderlyStopNeitherRepeatsNorLoses() {
        User declarer = declare(DURABLE);
        declarer.bind("+");
        User one = consumer(there, 1);
        User two = consumer(third, 1);
        declarer.close();
        store("a", "1", "2", "3", "4");

        CompletionStage<Void> stopped = here.closeGroups();
        assertThat(one.drain()).containsExactly("1");
        assertThat(two.drain()).containsExactly("2");
        await(stopped);
        store("a", "5");
        passMillis(3_000);

        assertThat(two.held).hasSize(1);
        assertThat(one.held).hasSize(1);
        assertThat(Stream.concat(one.drain().stream(), two.drain().stream())).containsExactlyInAnyOrder("3", "4", "5");
    }

    @Test
    void nextHolderStoresTheDeadLetterOfARejectedMessage() {
        declare(DURABLE);
        User rejecting = consumer(here, 1);
        store("a", "1");
        fakes.deadLetters.breakDown();
        rejecting.member.reject(rejecting.held.remove());
        passMillis(2_000);

        crash();
        fakes.deadLetters.repair();
        User next = consumer(there, 1);
        passMillis(3_000);

        assertThat(next.drain()).isEmpty();
        assertThat(deadLetters()).containsExactly("1");
        assertThat(fakes.metadata.state(SESSION).inflight()).isEmpty();
    }

    @Test
    void acknowledgementBetweenTwoHoldersCounts() {
        declare(DURABLE);
        User user = consumer(there, 2);
        store("a", "1", "2", "3");
        await(here.closeGroups());

        user.member.acknowledge(user.held.remove());
        passMillis(3_000);

        assertThat(user.drain()).containsExactly("1", "2", "3");
        passMillis(2_000);
        assertThat(fakes.metadata.state(SESSION).inflight()).isEmpty();
    }

    @Test
    void cancelledConsumerDoesNotExcludeItsSuccessorAtTheNextHolder() {
        declare(DURABLE);
        User cancelled = consumer(there, 1);
        store("a", "1");
        cancelled.member.leave();
        User successor = new User(there, 5, true);

        await(here.closeGroups());
        passMillis(3_000);
        store("a", "2");

        assertThat(successor.isDismissed).isFalse();
        assertThat(successor.drain()).endsWith("2");
    }

    @Test
    void crashLosesNothingAndMarksRepeats() {
        declare(DURABLE);
        User local = consumer(here, 2);
        store("a", "acknowledged");
        local.drain();
        store("a", "recorded");
        passMillis(2_000);
        store("a", "unrecorded");
        User remote = consumer(there, 5);

        crash();
        store("a", "meanwhile");
        passMillis(3_000);

        assertThat(remote.drain()).containsExactly("recorded again", "unrecorded again", "meanwhile again");
    }

    @Test
    void requestOutlastsACrash() {
        declare(DURABLE);
        User user = requester(there);

        crash();
        user.bind("b");
        store("b", "1");

        assertThat(user.waiting(new QueueRequest.Count())).isEqualTo(1);
    }

    @Test
    void nextHolderWaitsForACutOffHolderAndMarksWhatThatHasDelivered() {
        declare(DURABLE);
        User cutOff = consumer(here, 5);
        User second = consumer(there, 5);
        fakes.metadata.claimedElsewhere(SESSION, "here");
        fakes.claimBarriers.shut();
        fakes.cluster.cut("here", "there");
        passMillis(30_000);
        store("a", "1");
        assertThat(cutOff.received()).containsExactly("1");
        assertThat(second.received()).isEmpty();

        fakes.member.leaseIsSure(false);
        fakes.claimBarriers.open();
        passMillis(4_000); // for the last changes of the other holder
        store("a", "2");

        assertThat(cutOff.received()).isEmpty();
        assertThat(second.drain()).containsExactly("1 again", "2");
    }

    @Test
    void holderDeliversOnlyWithALease() {
        declare(DURABLE);
        User user = consumer(here, 5);

        fakes.member.leaseIsSure(false);
        store("a", "1");
        passMillis(2_000);
        assertThat(user.received()).isEmpty();

        fakes.member.leaseIsSure(true);
        passMillis(1_000);
        assertThat(user.received()).containsExactly("1");
    }

    @Test
    void messageInFlightKeepsTheLifetimeOfItsQueue() {
        declare(new QueueSettings(true, false, "", 0, 3_600_000));
        User before = consumer(here, 1);
        store("a", "1");
        passMillis(2_000);

        crash();

        assertThat(consumer(there, 1).held.element().expiresAtMillis())
                .isPositive()
                .isEqualTo(before.held.element().expiresAtMillis());
    }

    @ParameterizedTest
    @CsvSource({"true,'',86400", "false,owner,60"})
    void temporaryQueueExpiresAfterACrash(boolean isAutoDelete, String owner, long seconds) {
        declare(new QueueSettings(false, isAutoDelete, owner, 0, 0));

        crash();

        assertThat(fakes.metadata.expirySeconds(SESSION)).isEqualTo(seconds);
        fakes.metadata.expireAll();
        assertThat(requester(there).ask(new QueueRequest.Inspect())).isEqualTo(QueueAnswer.NOT_FOUND);
    }

    /** The holder changes with each step, so each step starts from what is stored. */
    @Test
    void changingBindingsAndHoldersDeliverEachMessageOnce() {
        declare(DURABLE).close();
        Random random = new Random(1);
        Set<String> bound = new HashSet<>();
        Deque<String> expected = new ArrayDeque<>();
        for (int step = 0; step < 60; step++) {
            User user = requester(step % 2 == 0 ? here : there);
            String filter = List.of("b/+", "+/x", "b/x").get(random.nextInt(3));
            if (bound.add(filter)) {
                user.bind(filter);
            } else {
                bound.remove(filter);
                user.unbind(filter);
            }
            for (String topic : List.of("b/x", "b/y", "c/x")) {
                store(topic, topic + step);
                if (bound.stream().anyMatch(each -> new TopicFilter(each).matches(new TopicName(topic)))) {
                    expected.add(topic + step);
                }
            }
            for (int gets = random.nextInt(6); gets > 0; gets--) {
                assertThat(await(user.get())).startsWith(expected.isEmpty() ? "EMPTY" : expected.remove() + ",");
            }
            passMillis(random.nextInt(3_000));
            user.close();
        }
        assertThat(consumer(third, 5).drain()).containsExactlyElementsOf(expected);
    }
}
