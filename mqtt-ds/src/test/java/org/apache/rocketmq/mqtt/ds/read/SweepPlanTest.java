// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.read.SweepPlan.Check;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class SweepPlanTest {

    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

    private final Broker broker = Brokers.polled(Brokers.named("broker-a"), 100);
    private final List<Broker> brokers = new ArrayList<>(List.of(broker));
    private final List<SubscribedQueue> queues = new CopyOnWriteArrayList<>();
    private final SweepPlan plan = new SweepPlan(queues);
    private long now = 10 * MINUTE;

    @BeforeEach
    void start() {
        plan.startWith(brokers);
    }

    @Test
    void checksAFixedNumberOfQueuesInEachIntervalUntilAllHadTheirTurn() {
        subscribeToFilters(SweepPlan.SAMPLE * 5 / 2);
        List<List<Check>> intervals = List.of(next(), next(), next(), next());
        assertThat(intervals)
                .extracting(List::size)
                .containsExactly(SweepPlan.SAMPLE, SweepPlan.SAMPLE, SweepPlan.SAMPLE / 2, 0);
        assertThat(intervals.stream().flatMap(List::stream).map(Check::queue)).containsExactlyElementsOf(queues);
    }

    @Test
    void checksAgainWhenTheBrokerHasStoredSomethingOrACheckHasFailed() {
        subscribeToFilters(1);
        assertThat(next()).hasSize(1);
        assertThat(next()).isEmpty();
        broker.sawMessageAt(200);
        plan.failed(next().get(0), now);
        assertThat(next()).hasSize(1);
        assertThat(next()).isEmpty();
    }

    @Test
    void asksForTheQueueOfAClientOnlyWithAReason() {
        SubscribedQueue direct = subscribeToClient("a");
        assertThat(next()).isEmpty();
        direct.checks.add(2, now);
        assertThat(plan.takeRegular(brokers, now)).as("before the delay").isEmpty();
        assertThat(next()).containsExactly(new Check(direct, broker, false));
        assertThat(next()).hasSize(1);
        assertThat(next()).isEmpty();
    }

    @Test
    void checksAllQueuesAfterLostNoticesAndRepeatsChecksThatFail() {
        IntStream.range(0, 3 * SweepPlan.SAMPLE).forEach(number -> subscribeToClient("c" + number));
        plan.checkAllAt(brokers);
        List<Check> all = plan.takeUrgent(brokers);
        assertThat(all).extracting(Check::queue).containsExactlyElementsOf(queues);
        plan.failed(all.get(7), now);
        assertThat(next()).containsExactly(all.get(7));
    }

    @Test
    void checksOnlyTheSubscriptionsThatAGatewayMayNotHaveKnown() {
        subscribeToClient("old").checks.subscribed(now - 2 * MINUTE);
        SubscribedQueue recent = subscribeToClient("recent");
        recent.checks.subscribed(now - MINUTE - 1);

        plan.checkSince(now - MINUTE);
        plan.checkSince(now);

        assertThat(plan.takeUrgent(brokers)).extracting(Check::queue).containsExactly(recent);
        assertThat(plan.takeUrgent(brokers)).isEmpty();
    }

    @Test
    void checksAllQueuesAtTheEndOfAGatewayOnlyIfAFeedWasLeftOutShortlyBefore() {
        SubscribedQueue old = subscribeToClient("old");
        now += MINUTE;
        plan.onFeedLeftOut(now);
        plan.onGatewayEnd(now + 1, brokers);
        assertThat(plan.takeUrgent(brokers)).extracting(Check::queue).containsExactly(old);

        plan.onGatewayEnd(now + MINUTE, brokers);
        assertThat(plan.takeUrgent(brokers)).isEmpty();
    }

    @Test
    void checksAllQueuesAtTheEndOfAGatewayWhereABrokerHasReachedItsQuota() {
        SubscribedQueue old = subscribeToClient("old");
        Brokers.reachQuota(broker);

        plan.onGatewayEnd(now + MINUTE, brokers);

        assertThat(plan.takeUrgent(brokers)).extracting(Check::queue).containsExactly(old);
    }

    @Test
    void checksAllQueuesAtANewBrokerWhenItCanBeAsked() {
        SubscribedQueue direct = subscribeToClient("a");
        Broker added = Brokers.named("broker-b");
        brokers.add(added);
        assertThat(next()).isEmpty();
        Brokers.polled(added, 100);
        assertThat(next()).containsExactly(new Check(direct, added, false));
        assertThat(next()).isEmpty();
    }

    @Test
    void checksOnlyNewSubscriptionsWhenAGatewayHasForgottenRecentNotices() {
        subscribeToClient("old");
        now += MINUTE;
        SubscribedQueue recent = subscribeToClient("new");
        plan.checkSince(now);
        assertThat(next()).containsExactly(new Check(recent, broker, false));
        assertThat(next()).isEmpty();
    }

    private List<Check> next() {
        now += MINUTE;
        return plan.takeRegular(brokers, now);
    }

    private void subscribeToFilters(int count) {
        IntStream.range(0, count).forEach(number -> subscribe(new QueueName("%LMQ%" + number)));
    }

    private SubscribedQueue subscribeToClient(String client) {
        return subscribe(LmqNames.ofDirectQueue(new ClientId(client)));
    }

    private SubscribedQueue subscribe(QueueName name) {
        SubscribedQueue queue = new SubscribedQueue(name, (subscribed, at, start) -> {
            throw new AssertionError("the plan reads nothing");
        });
        queue.checks.subscribed(now);
        queues.add(queue);
        return queue;
    }
}
